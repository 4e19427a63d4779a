package survey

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

	"github.com/hmdsefi/faultline/cmd-faultline/internal/setup/deployment"
	"github.com/hmdsefi/faultline/cmd-faultline/internal/setup/repo"
)

// A deployment often leaves something to the developer, such as a copy of .env.example or a database. This file
// gives a command what the survey has shown it to lack. Each step says what it has done.

// supply takes the first step that has something to give. The steps that rest on the most evidence come first. It
// reports whether the survey should run again.
func (sv *surveyor) supply(seen *observation) (again bool) {
	failing := sv.failing(seen.Findings)
	// A compose file has given its containers their settings. Other programs may dial a default for lack of theirs.
	isConfigured := !slices.ContainsFunc(failing, func(f failure) bool { return f.IsLocal })
	return sv.supplyFromImages(seen.Findings) ||
		isConfigured && sv.supplyServices(seen) ||
		sv.supplyFiles(sv.notStarted(seen.Findings)) ||
		sv.supplyVariables(failing) ||
		sv.supplyServices(seen) ||
		sv.supplyDirectories(failing) ||
		sv.supplyNeighbors(failing) ||
		sv.supplySubcommands(failing) ||
		sv.supplyConfiguration(failing) ||
		sv.supplySecrets(failing)
}

// failure is a command that does not start.
type failure struct {
	*deployment.Command
	finding
}

// notStarted returns the module's commands that do not start.
func (sv *surveyor) notStarted(findings []finding) (list []failure) {
	anyListens := slices.ContainsFunc(findings, finding.listens)
	for i, c := range sv.Commands {
		if f := findings[i]; c.Main != nil && (f.fails(c) || !anyListens && !c.Job) {
			list = append(list, failure{c, f})
		}
	}
	return list
}

// failing returns those of [surveyor.notStarted] that deserve more than their files. The others lack a dependency without
// a stand-in, or may be tools beside a server that runs.
func (sv *surveyor) failing(findings []finding) []failure {
	anyListens := slices.ContainsFunc(findings, finding.listens)
	return slices.DeleteFunc(sv.notStarted(findings), func(f failure) bool {
		return f.Guessed && anyListens || sv.lackedProducts(f.finding) != nil
	})
}

// supplyFromImages gives the commands the files of their images' source code that they have looked for.
func (sv *surveyor) supplyFromImages(findings []finding) (again bool) {
	for i, c := range sv.Commands {
		for _, name := range findings[i].Missing {
			if host, ok := c.ImageFile(name); ok {
				again = sv.supplyFile(c, host, name) || again
			}
		}
	}
	return again
}

// supplyFile copies a real file. It takes the file's directory if it can, because programs read templates and the
// like only when they need them.
func (sv *surveyor) supplyFile(c *deployment.Command, host, name string) bool {
	if sample := repo.SampleOf(host); sample != "" && sv.Ignored(host) {
		sv.Note("%s gets %s in place of %s, which git ignores", c.Name, sv.FromRoot(sample), sv.FromRoot(host))
		return sv.CopyTo(c, sample, name)
	}
	dir := filepath.Dir(host)
	isMirrored := filepath.Base(dir) == path.Base(path.Dir(name)) && path.Dir(name) != c.WorkDir
	if !repo.IsDir(host) && isMirrored && sv.IsConfiguration(dir) && !sv.HasSource(dir) {
		host, name = dir, path.Dir(name)
	}
	return sv.IsConfiguration(host) && sv.CopyTo(c, host, name)
}

// inRepository returns where the repository has a path of a command, if its root is the working directory.
func (sv *surveyor) inRepository(c *deployment.Command, name string) (host string, ok bool) {
	rest, ok := repo.Below(cmp.Or(c.WorkDir, "/"), name)
	return filepath.Join(sv.Root, rest), ok && rest != ""
}

// supplyFiles gives commands the files of the repository that they have looked for. Their images lack the files, but
// those may be packed into the binary by a step that init does not run, or the program may be meant to start in the
// repository.
func (sv *surveyor) supplyFiles(failing []failure) (again bool) {
	for _, f := range failing {
		for _, name := range f.Missing {
			given := ""
			switch host, ok := sv.inRepository(f.Command, name); {
			case !ok:
			case name == deployment.InDir(f.WorkDir, f.Name) && !repo.IsDir(host): // os.Args[0] is the name of the node
				if f.AddFile(deployment.File{To: name, Text: new("")}) {
					given = "an empty file in place of its own binary"
				}
			case repo.Exists(host):
				if sv.supplyFile(f.Command, host, name) {
					given = sv.FromRoot(host)
				}
			case repo.SampleOf(host) != "" && sv.CopyTo(f.Command, repo.SampleOf(host), name):
				given = sv.FromRoot(repo.SampleOf(host))
			}
			if given != "" {
				sv.Note("%s does not start, and looks for %s; trying again with %s", sv.Describe(f.Main), name, given)
				again = true
			}
		}
	}
	return again
}

// supplyDirectories gives commands the directories that a build makes, or that are for their data.
func (sv *surveyor) supplyDirectories(failing []failure) (again bool) {
	for _, f := range failing {
		for _, name := range f.Missing {
			dir := ""
			switch host, ok := sv.inRepository(f.Command, name); {
			case !ok:
			case (repo.IsDir(host) || path.Ext(name) == "" && !repo.Exists(host)) && sv.Ignored(host+"/"):
				dir = name
			case !repo.Exists(host) && filepath.Dir(host) != sv.Root && sv.isDataDir(filepath.Dir(host)):
				dir = path.Dir(name)
			}
			if dir != "" && f.AddFile(deployment.File{To: dir}) {
				sv.Note("%s does not start, and looks for %s, whose files are not in the repository; trying again with an empty directory", sv.Describe(f.Main), dir)
				again = true
			}
		}
	}
	return again
}

// supplyNeighbors gives commands the whole of a directory from which they have only some files. The others may be packed
// into the binary. A program that lists the directory does not ask for them by name.
func (sv *surveyor) supplyNeighbors(failing []failure) (again bool) {
	for _, f := range failing {
		for _, has := range f.Files {
			dir := path.Dir(has.To)
			host, ok := sv.inRepository(f.Command, dir)
			isPart := ok && has.From != "" && filepath.Dir(repo.Absolute(sv.TestDir, has.From)) == host
			isGiven := slices.ContainsFunc(f.Files, func(other deployment.File) bool { return other.To == dir && other.From != "" })
			if isPart && !isGiven && sv.IsConfiguration(host) && !sv.HasSource(host) {
				f.Files, again = slices.Concat([]deployment.File{{From: sv.FromTest(host), To: dir}}, f.Files), true // the image's own files win
				sv.Note("%s does not start; trying again with all of %s", sv.Describe(f.Main), sv.FromRoot(host))
			}
		}
	}
	return again
}

// isDataDir reports whether a directory is meant for a program's data: git ignores it, or keeps it with a hidden file.
func (sv *surveyor) isDataDir(dir string) bool {
	return repo.Exists(filepath.Join(dir, ".gitkeep")) || repo.Exists(filepath.Join(dir, ".keep")) || sv.Ignored(dir+"/")
}

// supplyVariables gives the variables of the repository's .env file to the commands that no compose file starts.
// Developers get those from their shell, from make or from docker run --env-file.
func (sv *surveyor) supplyVariables(failing []failure) (again bool) {
	name, variables := sv.sharedVariables()
	readsIt := func(f deployment.File) bool { return f.From == sv.FromTest(name) }
	if !slices.ContainsFunc(failing, func(f failure) bool { return f.IsLocal && !f.finishes() && !slices.ContainsFunc(f.Files, readsIt) }) {
		return false
	}
	for _, c := range sv.OwnCommands() {
		for _, variable := range slices.Sorted(maps.Keys(variables)) {
			isSet := slices.ContainsFunc(c.Env, sets(variable))
			if c.IsLocal && !isSet && variable != "PATH" {
				c.Env, again = append(c.Env, variable+"="+variables[variable]), true
			}
		}
	}
	if again {
		sv.Note("the application does not start; trying again with the variables of %s", sv.FromRoot(name))
	}
	return again
}

// sharedVariables returns a file of variables that the repository has, and its variables. Both are empty if there is none.
func (sv *surveyor) sharedVariables() (name string, variables map[string]string) {
	for _, base := range []string{".env", ".envrc", ".env.dev", ".env.development", ".env.local"} {
		for _, name := range []string{filepath.Join(sv.Root, base), repo.SampleOf(filepath.Join(sv.Root, base))} {
			if isSample := filepath.Base(name) != base; !isSample && !sv.IsTracked(name) {
				continue // it can have real keys although git does not ignore it
			}
			text, err := sv.ReadPublic(name)
			if err != nil || !sv.HasGit(sv.Root) || sv.CheckGrowth(name) != nil {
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
func (sv *surveyor) supplySubcommands(failing []failure) (again bool) {
	for _, f := range failing {
		if !f.Guessed || len(f.Args) > 0 || f.ExitCodes == nil {
			continue
		}
		names := sv.Search(f.Main, subcommand)
		for _, name := range []string{"serve", "server", "start", "run", "api", "http", "web"} {
			if len(f.Args) == 0 && slices.Contains(names, name) {
				f.Args, again = []string{name}, true
				sv.Note("%s ends without arguments; trying again with %q", sv.Describe(f.Main), name)
			}
		}
	}
	return again
}

var configurationName = regexp.MustCompile(`\.(ya?ml|toml|json|ini|conf|hcl)$`)

// supplyConfiguration looks in the whole repository for a configuration file that a command has not found. Such a
// file is meant to be mounted, and the repository has an example.
func (sv *surveyor) supplyConfiguration(failing []failure) (again bool) {
	for _, f := range failing {
		if sv.hasExample[f.Command] {
			continue
		}
		for _, name := range f.Missing {
			if example := sv.exampleOf(path.Base(name)); example != "" && !sv.hasExample[f.Command] && sv.CopyTo(f.Command, example, name) {
				sv.hasExample[f.Command], again = true, true
				sv.Note("%s does not start, and looks for %s; trying again with %s", sv.Describe(f.Main), name, sv.FromRoot(example))
			}
		}
	}
	return again
}

// exampleOf returns a configuration file of the repository with that name, or the sample of one, or "".
func (sv *surveyor) exampleOf(base string) (example string) {
	if !configurationName.MatchString(base) {
		return ""
	}
	stem := strings.TrimSuffix(base, path.Ext(base))
	for _, name := range repo.FilesBelow(sv.Root, func(name string) bool { return strings.Contains(path.Base(name), stem) }) {
		fits := filepath.Base(name) == base || name == repo.SampleOf(filepath.Join(filepath.Dir(name), base))
		if fits && !sv.IsPrivate(name) {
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
func (sv *surveyor) supplySecrets(failing []failure) bool {
	for _, f := range failing {
		for _, name := range f.Unset {
			if keyName.MatchString(name) && !slices.ContainsFunc(f.Env, sets(name)) {
				f.Env = append(slices.Clip(f.Env), name+"=") // which is a placeholder
			}
		}
	}
	var names []string
	for _, c := range sv.OwnCommands() {
		for i, variable := range c.Env {
			name, value, _ := strings.Cut(variable, "=")
			if failing != nil && keyName.MatchString(name) && placeholder.MatchString(value) {
				c.Env[i], names = name+"="+sv.Disguise.Invent(name), append(names, name)
			}
		}
	}
	if names != nil {
		slices.Sort(names)
		sv.Note("the application does not start; trying again with made-up values in place of the placeholders of %s", strings.Join(slices.Compact(names), ", "))
	}
	return names != nil
}

// sets returns a function that reports whether an assignment is for a variable.
func sets(name string) func(assignment string) bool {
	return func(assignment string) bool { return strings.HasPrefix(assignment, name+"=") }
}

// tryEnv gives a server other variables, which it keeps only if it listens then. It returns what the survey has seen
// in that case, and nil otherwise.
func (sv *surveyor) tryEnv(c *deployment.Command, env []string) (*observation, error) {
	before := c.Env
	c.Env = env
	seen, err := sv.observe()
	if seen == nil || !seen.Findings[slices.Index(sv.Commands, c)].listens() {
		c.Env = before
		return nil, err
	}
	return seen, nil
}

// tryOwnURL gives a server that does not start its own address for one of the URLs that have no value. It returns
// what the survey sees of the deployment after that.
func (sv *surveyor) tryOwnURL(seen *observation) (*observation, error) {
	for _, f := range sv.failing(seen.Findings) {
		for _, name := range f.Unset {
			listens := seen.Findings[slices.Index(sv.Commands, f.Command)].listens()
			if listens || !strings.HasSuffix(name, "URL") {
				continue
			}
			added := fmt.Sprintf("%s=http://%s:%d", name, f.Name, cmp.Or(f.Port, defaultPort))
			after, err := sv.tryEnv(f.Command, append(slices.Clip(f.Env), added))
			if err != nil {
				return nil, err
			}
			if after != nil {
				sv.Note("made up %s, without which %s does not start; "+
					"correct that in its Env if another server is meant", added, f.Name)
				seen = after
			}
		}
	}
	return seen, nil
}

// takeBackKeys removes the made-up keys without which a server starts too. An optional key can turn on a login.
func (sv *surveyor) takeBackKeys(seen *observation) (*observation, error) {
	for i, c := range sv.Commands {
		for _, name := range c.Unset {
			isMadeUp := keyName.MatchString(name) && slices.ContainsFunc(c.Env, sets(name))
			if !isMadeUp || !seen.Findings[i].listens() {
				continue
			}
			after, err := sv.tryEnv(c, slices.DeleteFunc(slices.Clone(c.Env), sets(name)))
			if err != nil {
				return nil, err
			}
			if after != nil {
				sv.Note("took back the value of %s, because %s starts without it", name, c.Name)
				seen = after
			}
		}
	}
	return seen, nil
}

const foreignDialects = `sqlite|mssql|sqlserver|clickhouse|cockroach|oracle`

var (
	migrationPath = regexp.MustCompile(`(?i)(migrat\w*|schemas?)/.*\.sql$`)
	// otherDialect matches the paths of migrations that are not for the database of a package.
	otherDialect = map[string]*regexp.Regexp{
		"postgres": regexp.MustCompile(`(?i)mysql|maria|` + foreignDialects),
		"mysql":    regexp.MustCompile(`(?i)postgre|\bpg(sql|x)?\b|\bpsql\b|` + foreignDialects),
	}
)

// tryMigrations applies the repository's migrations to a database that the application has left without tables.
// Developers apply those by hand. It returns what the survey sees of the deployment after that.
func (sv *surveyor) tryMigrations(before *observation) (*observation, error) {
	i := slices.IndexFunc(sv.Services, func(s *deployment.Service) bool { return s.LacksSchema && slices.Contains(before.Empty, s.Name) })
	if i < 0 || !slices.ContainsFunc(before.Findings, finding.listens) && sv.failing(before.Findings) == nil {
		return before, nil
	}
	db := sv.Services[i]
	var dirs []string
	for _, name := range repo.FilesBelow(sv.Root, migrationPath.MatchString) {
		dir := filepath.Dir(name)
		if path := sv.FromRoot(dir); !slices.Contains(dirs, path) && !otherDialect[db.Package].MatchString(path) && !deployment.SidePurpose.MatchString(path) && sv.HasMigrations(dir) {
			dirs = append(dirs, path)
		}
	}
	if len(dirs) != 1 {
		if dirs != nil {
			sv.Note("%s has no tables; set its option Migrations to one of these: %s", db.Name, strings.Join(dirs, ", "))
		}
		return before, nil
	}
	options := db.Options
	db.Options += fmt.Sprintf(", Migrations: %q", sv.FromTest(filepath.Join(sv.Root, dirs[0])))
	after, err := sv.observe()
	if err != nil {
		return nil, err
	}
	if after == nil || len(sv.failing(after.Findings)) >= max(1, len(sv.failing(before.Findings))) {
		db.Options = options
		sv.Note("%s has no tables; %s", db.Name, sv.whyLeftOut(dirs[0], before, after))
		return before, nil
	}
	sv.Note("the application leaves %s without tables, so the test applies the migrations in %s", db.Name, dirs[0])
	return after, nil
}

// whyLeftOut says why the test does not apply the migrations in a directory. They are to blame only if they have made
// things worse. after is nil if the survey has failed with them.
func (sv *surveyor) whyLeftOut(dir string, before, after *observation) string {
	if after == nil || len(sv.failing(after.Findings)) > len(sv.failing(before.Findings)) {
		return "the application does not run with the migrations in " + dir
	}
	return "the application fails with and without the migrations in " + dir +
		", so set the option Migrations if it needs them once it starts"
}
