package setup

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/dotenv"
)

// A deployment often leaves something to the developer, such as a copy of .env.example or a database. This file
// gives a command what the survey has shown it to lack. Each step says what it has done.

// supply takes the first step that has something to give. The steps that rest on the most evidence come first. It
// reports whether the survey should run again.
func (m *module) supply(seen *observation) (again bool) {
	if m.supplyFiles(seen.Findings) {
		return true
	}
	failing := m.failing(seen.Findings)
	return m.supplyVariables(failing) || m.supplyServices(seen) ||
		m.supplySubcommands(failing) || m.supplyConfiguration(failing) || m.supplySecrets(failing)
}

// failure is a command that does not start.
type failure struct {
	*command
	finding
}

// failing returns the module's commands that do not start, apart from those that lack a dependency without a stand-in.
func (m *module) failing(findings []finding) (list []failure) {
	anyListens := slices.ContainsFunc(findings, finding.listens)
	for i, c := range m.Commands {
		f := findings[i]
		isNeeded := f.fails(c) && (!c.guessed || !anyListens) || !anyListens && !c.Job
		if c.main != nil && isNeeded && m.lackedProducts(f) == nil {
			list = append(list, failure{c, f})
		}
	}
	return list
}

// supplyFiles gives the commands the files that they have looked for. It reports whether the survey should
// run again.
func (m *module) supplyFiles(findings []finding) (again bool) {
	anyListens := slices.ContainsFunc(findings, finding.listens)
	for i, c := range m.Commands {
		f, had := findings[i], len(c.Files)
		for _, name := range f.Missing {
			if l, ok := c.image.find(name); ok && l.kind == realFile {
				m.supplyFile(c, l.host, name)
			}
		}
		if c.main != nil && len(c.Files) == had && (f.fails(c) || !anyListens && !c.Job) {
			m.supplyFromRepository(c, f.Missing)
		}
		again = again || len(c.Files) > had
	}
	return again
}

// supplyFile copies a real file. It takes the file's directory if it can, because programs read templates and the
// like only when they need them.
func (m *module) supplyFile(c *command, host, name string) bool {
	if sample := sampleOf(host); sample != "" && m.ignored(host) {
		m.note("%s gets %s in place of %s, which git ignores", c.Name, m.fromRoot(sample), m.fromRoot(host))
		return m.copyTo(c, sample, name)
	}
	dir := filepath.Dir(host)
	isMirrored := filepath.Base(dir) == path.Base(path.Dir(name)) && path.Dir(name) != c.WorkDir
	if !isDir(host) && isMirrored && m.isConfiguration(dir) && !m.hasSource(dir) {
		host, name = dir, path.Dir(name)
	}
	return m.isConfiguration(host) && m.copyTo(c, host, name)
}

// supplyFromRepository helps a command that does not start. Its image lacks the files, but they may be
// packed into the binary by a step that init does not run, or the program may be meant to start in the repository.
func (m *module) supplyFromRepository(c *command, missing []string) {
	had, workDir := len(c.Files), cmp.Or(c.WorkDir, "/")
	var built []string // directories that a build makes, or that are for data
	for _, name := range missing {
		rest, ok := below(workDir, name)
		host := filepath.Join(m.root, rest)
		switch {
		case !ok || rest == "":
		case exists(host):
			if m.supplyFile(c, host, name) {
				m.note("%s does not start, and looks for %s; trying again with %s", m.describe(c.main), name, m.fromRoot(host))
			} else if isDir(host) && m.ignored(host) {
				built = append(built, name)
			}
		case sampleOf(host) != "":
			if m.copyTo(c, sampleOf(host), name) {
				m.note("%s does not start, and looks for %s; trying again with %s", m.describe(c.main), name, m.fromRoot(sampleOf(host)))
			}
		case path.Ext(name) == "" && m.ignored(host+"/"):
			built = append(built, name)
		case path.Dir(name) != workDir && m.isDataDir(filepath.Dir(host)):
			built = append(built, path.Dir(name))
		}
	}
	for _, name := range built {
		if len(c.Files) == had && c.addFile(file{To: name}) {
			m.note("%s does not start, and looks for %s, whose files are not in the repository; trying again with an empty directory", m.describe(c.main), name)
		}
	}
}

// isDataDir reports whether a directory is meant for a program's data: git ignores it, or keeps it with a hidden file.
func (m *module) isDataDir(dir string) bool {
	return exists(filepath.Join(dir, ".gitkeep")) || exists(filepath.Join(dir, ".keep")) || m.ignored(dir+"/")
}

// supplyVariables gives the variables of the repository's .env file to the commands that no compose file starts.
// Developers get those from their shell, from make or from docker run --env-file.
func (m *module) supplyVariables(failing []failure) (again bool) {
	name, variables := m.sharedVariables()
	readsIt := func(f file) bool { return f.From == m.fromTest(name) }
	if !slices.ContainsFunc(failing, func(f failure) bool { return f.isLocal && !f.finishes() && !slices.ContainsFunc(f.Files, readsIt) }) {
		return false
	}
	for _, c := range m.ownCommands() {
		for _, variable := range slices.Sorted(maps.Keys(variables)) {
			isSet := slices.ContainsFunc(c.Env, func(v string) bool { return strings.HasPrefix(v, variable+"=") })
			if c.isLocal && !isSet && variable != "PATH" {
				c.Env, again = append(c.Env, variable+"="+variables[variable]), true
			}
		}
	}
	if again {
		m.note("the application does not start; trying again with the variables of %s", m.fromRoot(name))
	}
	return again
}

// sharedVariables returns a file of variables that the repository has, and its variables. Both are empty if there is none.
func (m *module) sharedVariables() (name string, variables map[string]string) {
	for _, base := range []string{".env", ".envrc", ".env.dev", ".env.development", ".env.local"} {
		for _, name := range []string{filepath.Join(m.root, base), sampleOf(filepath.Join(m.root, base))} {
			text, err := os.ReadFile(name)
			if err != nil || !m.hasGit(m.root) || m.isPrivate(name) || m.checkGrowth(name) != nil {
				continue
			}
			if variables, err = dotenv.UnmarshalBytesWithLookup(text, nil); err == nil && len(variables) > 0 {
				return name, variables
			}
		}
	}
	return "", nil
}

// subcommand finds the names of subcommands in the source of a program.
var subcommand = regexp.MustCompile(`(?:Use:|Name:|case|NewFlagSet\(|Command\()\s*"(\w+)[" ]`)

// supplySubcommands gives the subcommand of a server to the programs that have ended by themselves without arguments.
func (m *module) supplySubcommands(failing []failure) (again bool) {
	for _, f := range failing {
		if !f.guessed || len(f.Args) > 0 || f.ExitCodes == nil {
			continue
		}
		names := m.search(f.main, subcommand)
		for _, name := range []string{"serve", "server", "start", "run", "api", "http", "web"} {
			if len(f.Args) == 0 && slices.Contains(names, name) {
				f.Args, again = []string{name}, true
				m.note("%s ends without arguments; trying again with %q", m.describe(f.main), name)
			}
		}
	}
	return again
}

var configurationName = regexp.MustCompile(`\.(ya?ml|toml|json|ini|conf|hcl)$`)

// supplyConfiguration looks in the whole repository for a configuration file that a command has not found. Such a
// file is meant to be mounted, and the repository has an example.
func (m *module) supplyConfiguration(failing []failure) (again bool) {
	for _, f := range failing {
		if f.hasExample {
			continue
		}
		for _, name := range f.Missing {
			if example := m.exampleOf(path.Base(name)); example != "" && !f.hasExample && m.copyTo(f.command, example, name) {
				f.hasExample, again = true, true
				m.note("%s does not start, and looks for %s; trying again with %s", m.describe(f.main), name, m.fromRoot(example))
			}
		}
	}
	return again
}

// exampleOf returns a configuration file of the repository with that name, or the sample of one, or "".
func (m *module) exampleOf(base string) (example string) {
	if !configurationName.MatchString(base) {
		return ""
	}
	stem := strings.TrimSuffix(base, path.Ext(base))
	for _, name := range filesBelow(m.root, func(name string) bool { return strings.Contains(path.Base(name), stem) }) {
		fits := filepath.Base(name) == base || name == sampleOf(filepath.Join(filepath.Dir(name), base))
		if fits && !m.isPrivate(name) {
			return name
		}
	}
	return ""
}

var (
	// keyName matches the variables that only the application knows. A password must agree with its service.
	keyName     = regexp.MustCompile(`(?i)(secret|salt|(jwt|signing|encryption|secret|session|master|app)_?key)$`)
	placeholder = regexp.MustCompile(`(?i)^$|(change|replace).?(me|this)|^your.|^<.*>$|^x+$`)
)

// supplySecrets replaces the keys that the deployment leaves for its user to fill in. Programs refuse to start with those.
func (m *module) supplySecrets(failing []failure) bool {
	var names []string
	for _, c := range m.ownCommands() {
		for i, variable := range c.Env {
			name, value, _ := strings.Cut(variable, "=")
			if failing != nil && keyName.MatchString(name) && placeholder.MatchString(value) {
				c.Env[i], names = name+"="+m.disguise.invent(name), append(names, name)
			}
		}
	}
	if names != nil {
		slices.Sort(names)
		m.note("the application does not start; trying again with made-up values in place of the placeholders of %s", strings.Join(slices.Compact(names), ", "))
	}
	return names != nil
}

var (
	migrationPath = regexp.MustCompile(`(?i)(migrat\w*|schemas?)/.*\.sql$`)
	otherDialect  = regexp.MustCompile(`(?i)mysql|maria|sqlite|mssql|sqlserver|clickhouse|cockroach|oracle`)
)

// tryMigrations applies the repository's migrations to a database that the application has left without tables.
// Developers apply those by hand. It returns what the survey sees of the deployment after that.
func (m *module) tryMigrations(before *observation) (*observation, error) {
	i := slices.IndexFunc(m.Services, func(s *service) bool { return s.lacksSchema && slices.Contains(before.Empty, s.Name) })
	if i < 0 || !slices.ContainsFunc(before.Findings, finding.listens) && m.failing(before.Findings) == nil {
		return before, nil
	}
	db := m.Services[i]
	var dirs []string
	for _, name := range filesBelow(m.root, migrationPath.MatchString) {
		dir := filepath.Dir(name)
		if path := m.fromRoot(dir); !slices.Contains(dirs, path) && !otherDialect.MatchString(path) && !sidePurpose.MatchString(path) && m.hasMigrations(dir) {
			dirs = append(dirs, path)
		}
	}
	if len(dirs) != 1 {
		if dirs != nil {
			m.note("%s has no tables; set its option Migrations to one of these: %s", db.Name, strings.Join(dirs, ", "))
		}
		return before, nil
	}
	options := db.Options
	db.Options += fmt.Sprintf(", Migrations: %q", m.fromTest(filepath.Join(m.root, dirs[0])))
	after, err := m.observe()
	if err != nil {
		return nil, err
	}
	if after == nil || len(m.failing(after.Findings)) >= max(1, len(m.failing(before.Findings))) {
		db.Options = options
		m.note("%s has no tables, and the application does not run with the migrations in %s", db.Name, dirs[0])
		return before, nil
	}
	m.note("the application leaves %s without tables, so the test applies the migrations in %s", db.Name, dirs[0])
	return after, nil
}
