package setup

import (
	"cmp"
	"fmt"
	"maps"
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
	failing := m.failing(seen.Findings)
	// A compose file has given its containers their settings. Other programs may dial a default for lack of theirs.
	isConfigured := !slices.ContainsFunc(failing, func(f failure) bool { return f.isLocal })
	return m.supplyFromImages(seen.Findings) ||
		isConfigured && m.supplyServices(seen) ||
		m.supplyFiles(m.notStarted(seen.Findings)) ||
		m.supplyVariables(failing) ||
		m.supplyServices(seen) ||
		m.supplyDirectories(failing) ||
		m.supplyNeighbors(failing) ||
		m.supplySubcommands(failing) ||
		m.supplyConfiguration(failing) ||
		m.supplySecrets(failing)
}

// failure is a command that does not start.
type failure struct {
	*command
	finding
}

// notStarted returns the module's commands that do not start.
func (m *module) notStarted(findings []finding) (list []failure) {
	anyListens := slices.ContainsFunc(findings, finding.listens)
	for i, c := range m.Commands {
		if f := findings[i]; c.main != nil && (f.fails(c) || !anyListens && !c.Job) {
			list = append(list, failure{c, f})
		}
	}
	return list
}

// failing returns those of [module.notStarted] that deserve more than their files. The others lack a dependency without
// a stand-in, or may be tools beside a server that runs.
func (m *module) failing(findings []finding) []failure {
	anyListens := slices.ContainsFunc(findings, finding.listens)
	return slices.DeleteFunc(m.notStarted(findings), func(f failure) bool {
		return f.guessed && anyListens || m.lackedProducts(f.finding) != nil
	})
}

// supplyFromImages gives the commands the files of their images' source code that they have looked for.
func (m *module) supplyFromImages(findings []finding) (again bool) {
	for i, c := range m.Commands {
		for _, name := range findings[i].Missing {
			if l, ok := c.image.find(name); ok && l.kind == realFile {
				again = m.supplyFile(c, l.host, name) || again
			}
		}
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

// inRepository returns where the repository has a path of a command, if its root is the working directory.
func (m *module) inRepository(c *command, name string) (host string, ok bool) {
	rest, ok := below(cmp.Or(c.WorkDir, "/"), name)
	return filepath.Join(m.root, rest), ok && rest != ""
}

// supplyFiles gives commands the files of the repository that they have looked for. Their images lack the files, but
// those may be packed into the binary by a step that init does not run, or the program may be meant to start in the
// repository.
func (m *module) supplyFiles(failing []failure) (again bool) {
	for _, f := range failing {
		for _, name := range f.Missing {
			given := ""
			switch host, ok := m.inRepository(f.command, name); {
			case !ok:
			case name == inDir(f.WorkDir, f.Name) && !isDir(host): // os.Args[0] is the name of the node
				if f.addFile(file{To: name, Text: new("")}) {
					given = "an empty file in place of its own binary"
				}
			case exists(host):
				if m.supplyFile(f.command, host, name) {
					given = m.fromRoot(host)
				}
			case sampleOf(host) != "" && m.copyTo(f.command, sampleOf(host), name):
				given = m.fromRoot(sampleOf(host))
			}
			if given != "" {
				m.note("%s does not start, and looks for %s; trying again with %s", m.describe(f.main), name, given)
				again = true
			}
		}
	}
	return again
}

// supplyDirectories gives commands the directories that a build makes, or that are for their data.
func (m *module) supplyDirectories(failing []failure) (again bool) {
	for _, f := range failing {
		for _, name := range f.Missing {
			dir := ""
			switch host, ok := m.inRepository(f.command, name); {
			case !ok:
			case (isDir(host) || path.Ext(name) == "" && !exists(host)) && m.ignored(host+"/"):
				dir = name
			case !exists(host) && filepath.Dir(host) != m.root && m.isDataDir(filepath.Dir(host)):
				dir = path.Dir(name)
			}
			if dir != "" && f.addFile(file{To: dir}) {
				m.note("%s does not start, and looks for %s, whose files are not in the repository; trying again with an empty directory", m.describe(f.main), dir)
				again = true
			}
		}
	}
	return again
}

// supplyNeighbors gives commands the whole of a directory from which they have only some files. The others may be packed
// into the binary. A program that lists the directory does not ask for them by name.
func (m *module) supplyNeighbors(failing []failure) (again bool) {
	for _, f := range failing {
		for _, has := range f.Files {
			dir := path.Dir(has.To)
			host, ok := m.inRepository(f.command, dir)
			isPart := ok && has.From != "" && filepath.Dir(absolute(m.testDir, has.From)) == host
			isGiven := slices.ContainsFunc(f.Files, func(other file) bool { return other.To == dir && other.From != "" })
			if isPart && !isGiven && m.isConfiguration(host) && !m.hasSource(host) {
				f.Files, again = slices.Concat([]file{{From: m.fromTest(host), To: dir}}, f.Files), true // the image's own files win
				m.note("%s does not start; trying again with all of %s", m.describe(f.main), m.fromRoot(host))
			}
		}
	}
	return again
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
			isSet := slices.ContainsFunc(c.Env, sets(variable))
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
			if isSample := filepath.Base(name) != base; !isSample && !m.isTracked(name) {
				continue // it can have real keys although git does not ignore it
			}
			text, err := m.readPublic(name)
			if err != nil || !m.hasGit(m.root) || m.checkGrowth(name) != nil {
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
	for _, f := range failing {
		for _, name := range f.unset {
			if keyName.MatchString(name) && !slices.ContainsFunc(f.Env, sets(name)) {
				f.Env = append(slices.Clip(f.Env), name+"=") // which is a placeholder
			}
		}
	}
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

// sets returns a function that reports whether an assignment is for a variable.
func sets(name string) func(assignment string) bool {
	return func(assignment string) bool { return strings.HasPrefix(assignment, name+"=") }
}

// tryEnv gives a server other variables, which it keeps only if it listens then. It returns what the survey has seen
// in that case, and nil otherwise.
func (m *module) tryEnv(c *command, env []string) (*observation, error) {
	before := c.Env
	c.Env = env
	seen, err := m.observe()
	if seen == nil || !seen.Findings[slices.Index(m.Commands, c)].listens() {
		c.Env = before
		return nil, err
	}
	return seen, nil
}

// tryOwnURL gives a server that does not start its own address for one of the URLs that have no value. It returns
// what the survey sees of the deployment after that.
func (m *module) tryOwnURL(seen *observation) (*observation, error) {
	for _, f := range m.failing(seen.Findings) {
		for _, name := range f.unset {
			listens := seen.Findings[slices.Index(m.Commands, f.command)].listens()
			if listens || !strings.HasSuffix(name, "URL") {
				continue
			}
			added := fmt.Sprintf("%s=http://%s:%d", name, f.Name, cmp.Or(f.Port, defaultPort))
			after, err := m.tryEnv(f.command, append(slices.Clip(f.Env), added))
			if err != nil {
				return nil, err
			}
			if after != nil {
				m.note("made up %s, without which %s does not start; "+
					"correct that in its Env if another server is meant", added, f.Name)
				seen = after
			}
		}
	}
	return seen, nil
}

// takeBackKeys removes the made-up keys without which a server starts too. An optional key can turn on a login.
func (m *module) takeBackKeys(seen *observation) (*observation, error) {
	for i, c := range m.Commands {
		for _, name := range c.unset {
			isMadeUp := keyName.MatchString(name) && slices.ContainsFunc(c.Env, sets(name))
			if !isMadeUp || !seen.Findings[i].listens() {
				continue
			}
			after, err := m.tryEnv(c, slices.DeleteFunc(slices.Clone(c.Env), sets(name)))
			if err != nil {
				return nil, err
			}
			if after != nil {
				m.note("took back the value of %s, because %s starts without it", name, c.Name)
				seen = after
			}
		}
	}
	return seen, nil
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
