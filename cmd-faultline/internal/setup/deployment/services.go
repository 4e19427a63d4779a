package deployment

import (
	"cmp"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"

	"github.com/hmdsefi/faultline/cmd-faultline/internal/setup/repo"
)

// standIns says which module of faultline stands for an image.
var standIns = map[string]string{
	"postgres": "postgres", "postgresql": "postgres", "postgis": "postgres", "pgvector": "postgres",
	"timescaledb": "postgres", "pgautoupgrade": "postgres",
	"mysql": "mysql", "mysql-server": "mysql", "mariadb": "mysql", "percona": "mysql", "percona-server": "mysql",
	"redis": "redis", "valkey": "redis", "redis-stack": "redis", "redis-stack-server": "redis",
	"kafka": "kafka", "cp-kafka": "kafka", "kafka-native": "kafka", "redpanda": "kafka",
	"minio":   "s3",
	"mailhog": "smtp", "mailpit": "smtp", "maildev": "smtp", "mailcatcher": "smtp", "mailcrab": "smtp",
	"smtp4dev": "smtp", "inbucket": "smtp", "mailslurper": "smtp",
}

// mailPorts are the ports of the mail catchers that do not use 1025.
var mailPorts = map[string]int{"smtp4dev": 25, "inbucket": 2500, "mailslurper": 2500}

// dependency is a service of the compose file while it is turned into a stand-in.
type dependency struct {
	*composeFile
	config    types.ServiceConfig
	container *container
	shell     *shell   // after a dry run of its command
	options   []string // fields of the stand-in's Options, as Go
	used      []string // variables
	unused    []string // arguments and other settings
}

// dryRun makes a dry run of the command of an image that is not from this module.
func (f *composeFile) dryRun(s types.ServiceConfig) (*dependency, error) {
	c := &container{image: *newImage(s.Image), name: s.Name}
	if built := f.built[s.Name]; built != nil {
		c.image, c.env = built.image, maps.Clone(built.env)
		(&shell{r: f.r, unknown: built.unknownSteps}).noteUnknown(s.Name)
	}
	f.configure(c, s)
	line := slices.Concat(c.entrypoint, c.cmd)
	if program := imageName(s.Image); len(line) > 0 && (repo.IsFlag(line[0]) || program == "mc" && s.Entrypoint == nil) {
		line = slices.Concat([]string{program}, line)
	}
	d := &dependency{composeFile: f, config: s, container: c, shell: &shell{r: f.r, files: c.files}}
	return d, d.shell.run(call{args: line, env: c.env, dir: c.workDir, place: c.place})
}

// addDependency adds the stand-in for a service, or notes that there is none.
func (f *composeFile) addDependency(s types.ServiceConfig) error {
	m, module := f.r, standIns[imageName(s.Image)]
	if module == "" {
		f.leaveOut(s)
		return nil
	}
	if i := slices.IndexFunc(m.Services, func(other *Service) bool { return other.Package == "kafka" }); i >= 0 && module == "kafka" {
		broker := m.Services[i]
		broker.Aliases = append(broker.Aliases, aliases(s, "")...)
		m.Note("%s is another name of %s, because services/kafka has one broker", s.Name, broker.Name)
		return nil
	}
	d, err := f.dryRun(s)
	if err != nil {
		return fmt.Errorf("%s: %w", f.place(s.Name), err)
	}
	lacksSchema := false
	switch module {
	case "postgres":
		d.postgres()
		lacksSchema = !d.setMigrations()
		m.Note("%s: %s runs the PostgreSQL of this machine, whose version may differ from %s; "+
			"its option Bin names the directory of another version", f.place(s.Name, "image"), s.Name, s.Image)
	case "mysql":
		d.mysql()
		lacksSchema = !d.setMigrations()
		m.Note("%s: %s runs the MySQL or MariaDB of this machine, which may differ from %s; "+
			"its option Bin names the directory of another server", f.place(s.Name, "image"), s.Name, s.Image)
	case "redis":
		d.redis()
	case "kafka":
		d.set("Port", d.dialedPort(9092))
	case "smtp":
		d.set("Port", d.dialedPort(cmp.Or(mailPorts[imageName(s.Image)], 1025)))
		d.mailTLS()
	case "s3":
		d.set("Port", d.dialedPort(9000))
		d.buckets()
	}
	added := &Service{
		Name:        s.Name,
		Package:     module,
		Options:     strings.Join(d.options, ", "),
		Aliases:     aliases(s, s.Name),
		LacksSchema: lacksSchema,
	}
	m.Services = append(m.Services, added)
	m.Note("%s is services/%s with the options {%s}", s.Name, module, shortened(added.Options))
	d.noteIgnored(module)
	return nil
}

// shortened cuts options that have the text of a script.
func shortened(options string) string {
	if before, _, found := strings.Cut(options, "Schema: "); found {
		return before + "Schema: …"
	}
	return options
}

// leaveOut notes a service that the test does not run.
func (f *composeFile) leaveOut(s types.ServiceConfig) {
	if f.isApplied(s) {
		f.r.Note("%s: left out the service %s: the options of a stand-in do its work", f.place(s.Name), s.Name)
		return
	}
	what := "it"
	if s.Image != "" {
		what = "the image " + s.Image
	}
	f.r.Note("%s: left out the service %s: %s runs no main package of this module, and faultline has no stand-in for it", f.place(s.Name), s.Name, what)
	f.r.Absent = append(f.r.Absent, &AbsentService{Name: s.Name, Aliases: aliases(s, s.Name), Image: s.Image, Place: f.place(s.Name)})
}

// isApplied reports whether a service prepares a stand-in in a way that the stand-in's options repeat.
func (f *composeFile) isApplied(s types.ServiceConfig) bool {
	return imageName(s.Image) == "mc" || f.migrationsOf(s) != ""
}

// noteIgnored names the variables and arguments that the stand-in does not reflect.
func (d *dependency) noteIgnored(module string) {
	for _, name := range slices.Sorted(maps.Keys(d.container.env)) {
		if !slices.Contains(d.used, name) {
			d.unused = append(d.unused, name)
		}
	}
	if line := slices.Concat(d.config.Entrypoint, d.config.Command); len(line) > 0 && module != "redis" && module != "mysql" {
		d.unused = append(d.unused, strconv.Quote(d.r.Quote(line...)))
	}
	if d.unused != nil {
		d.r.Note("%s: left out of %s: %s", d.place(d.config.Name), d.config.Name, strings.Join(d.unused, ", "))
	}
	d.noteUnused(d.config, "configs", "entrypoint", "healthcheck", "secrets", "volumes")
}

// set adds an option, unless its value is empty.
func (d *dependency) set(name string, value any) {
	switch given := value.(type) {
	case string:
		value = d.r.Conceal(d.config.Name+"'s "+name, given)
	case []string:
		value = d.r.ConcealAll(d.config.Name+"'s "+name, given)
	}
	d.setAsIs(name, value)
}

// setAsIs is [dependency.set] for a value that must not be disguised, such as the path of a real file.
func (d *dependency) setAsIs(name string, value any) {
	if text := fmt.Sprintf("%#v", value); value != "" && text != "[]string(nil)" {
		d.options = append(d.options, name+": "+text)
	}
}

// env returns the value of the first variable that is set. Like the images, it reads NAME_FILE too.
func (d *dependency) env(names ...string) (value string) {
	for _, name := range names {
		d.used = append(d.used, name, name+"_FILE")
		fromFile, _ := d.shell.read(d.container.env[name+"_FILE"]) // most variables have no file
		value = cmp.Or(value, d.container.env[name], strings.TrimRight(fromFile, "\r\n"))
	}
	return value
}

func (d *dependency) isBitnami() bool { return strings.Contains(d.config.Image, "bitnami") }

// postgres sets the options of a PostgreSQL server.
func (d *dependency) postgres() {
	user := cmp.Or(d.env("POSTGRES_USER", "POSTGRESQL_USERNAME"), "postgres")
	d.set("User", user)
	d.env("POSTGRES_PASSWORD", "POSTGRESQL_PASSWORD", "POSTGRES_HOST_AUTH_METHOD", "PGDATA") // every password is accepted
	d.initScripts(user, d.env("POSTGRES_DB", "POSTGRESQL_DATABASE"))
}

// setMigrations gives a database the migrations that a tool applies to it. It reports whether there are any.
func (d *dependency) setMigrations() bool {
	var dirs []string
	for _, applied := range d.r.migrations {
		d.r.Note("%s: took the migrations in %s to be for %s", applied.place, d.r.FromRoot(applied.dir), d.config.Name)
		dirs = append(dirs, applied.dir)
	}
	d.r.migrations = nil
	for _, name := range d.ServiceNames() {
		if _, needsDB := d.Services[name].DependsOn[d.config.Name]; needsDB && d.migrationsOf(d.Services[name]) != "" {
			dirs = append(dirs, d.migrationsOf(d.Services[name]))
		}
	}
	for i, dir := range slices.Compact(dirs) {
		if i == 0 {
			d.setAsIs("Migrations", d.r.FromTest(dir))
		} else {
			d.unused = append(d.unused, "the migrations in "+d.r.FromRoot(dir))
		}
	}
	return dirs != nil
}

// mailTLS turns on TLS if Mailpit has a certificate. The stand-in has its own, which the commands then trust.
func (d *dependency) mailTLS() {
	if d.env("MP_SMTP_TLS_CERT", "MP_SMTP_TLS_KEY") == "" {
		return
	}
	if d.env("MP_SMTP_REQUIRE_TLS") == "true" {
		d.options = append(d.options, "TLS: smtp.ImplicitTLS")
	} else {
		d.options = append(d.options, "TLS: smtp.StartTLS")
	}
}

// migrations are a directory that a tool applies to a database.
type migrations struct{ dir, place string }

// HasMigrations reports whether a path is a directory of the repository with SQL files.
func (d *Deployment) HasMigrations(dir string) bool {
	files, _ := fs.Glob(os.DirFS(dir), "*.sql") // the pattern is valid
	return files != nil && filepath.IsAbs(dir) && d.IsConfiguration(dir)
}

var migrationTool = regexp.MustCompile(`^(migrate|goose(-docker)?|dbmate|flyway|atlas|tern|sql-migrate)$`)

// migrationsOf returns the directory of SQL files that a service with a migration tool applies to a
// database, or "".
func (f *composeFile) migrationsOf(s types.ServiceConfig) string {
	needsDatabase := false
	for name := range s.DependsOn {
		module := standIns[imageName(f.Services[name].Image)]
		needsDatabase = needsDatabase || module == "postgres" || module == "mysql"
	}
	if !needsDatabase || !migrationTool.MatchString(imageName(s.Image)) {
		return ""
	}
	for _, v := range s.Volumes {
		for _, dir := range []string{v.Source, filepath.Join(v.Source, "migrations")} {
			if f.r.HasMigrations(dir) {
				return dir
			}
		}
	}
	return ""
}

func (d *dependency) redis() {
	settings := map[string]string{}
	var args []string
	switch {
	case d.isBitnami():
		settings["requirepass"] = d.env("REDIS_PASSWORD", "VALKEY_PASSWORD")
		settings["appendonly"] = cmp.Or(d.env("REDIS_AOF_ENABLED", "VALKEY_AOF_ENABLED"), "yes")
	case strings.HasPrefix(imageName(d.config.Image), "redis-stack"):
		args = strings.Fields(d.env("REDIS_ARGS"))
	}
	for _, c := range d.shell.unknown {
		if name := path.Base(c.args[0]); strings.HasPrefix(name, "redis") || strings.HasPrefix(name, "valkey") {
			args = append(args, c.args[1:]...)
		} else {
			d.unused = append(d.unused, strconv.Quote(d.r.Quote(c.args...)))
		}
	}
	if len(args) > 0 && !repo.IsFlag(args[0]) {
		d.readRedisConfig(args[0], settings)
	}
	for i, arg := range args {
		if name, ok := strings.CutPrefix(arg, "--"); ok && i+1 < len(args) {
			settings[name] = args[i+1]
		}
	}
	d.set("Password", settings["requirepass"])
	switch sync := settings["appendfsync"]; {
	case settings["appendonly"] != "yes":
	case sync == "always":
		d.set("Persistent", true)
	case sync == "no":
		d.options = append(d.options, "SyncEvery: 30 * time.Second") // when Linux writes the pages back
	default:
		d.options = append(d.options, "SyncEvery: time.Second")
	}
	for _, name := range slices.Sorted(maps.Keys(settings)) {
		if !slices.Contains([]string{"appendfsync", "appendonly", "requirepass"}, name) {
			d.unused = append(d.unused, name)
		}
	}
}

// readRedisConfig adds the settings of a redis.conf.
func (d *dependency) readRedisConfig(name string, settings map[string]string) {
	text, err := d.shell.read(InDir("/data", name))
	if err != nil {
		d.unused = append(d.unused, name)
	}
	for line := range strings.Lines(text) {
		if fields := strings.Fields(line); len(fields) > 1 && line[0] != '#' {
			settings[fields[0]] = strings.Trim(strings.Join(fields[1:], " "), `"'`)
		}
	}
}

// buckets adds the buckets that MinIO's image makes, and those that services make with MinIO's client.
func (d *dependency) buckets() {
	d.env("MINIO_ROOT_USER", "MINIO_ROOT_PASSWORD", "MINIO_ACCESS_KEY", "MINIO_SECRET_KEY") // all credentials are accepted
	var names []string
	if d.isBitnami() {
		for _, bucket := range strings.FieldsFunc(d.env("MINIO_DEFAULT_BUCKETS"), func(r rune) bool { return strings.ContainsRune(",; ", r) }) {
			name, _, _ := strings.Cut(bucket, ":") // its policy follows
			names = append(names, name)
		}
	}
	for _, made := range d.shell.files[len(d.container.files):] { // a directory in the server's data is a bucket
		if made.kind == emptyDir && path.Dir(made.path) != "/" {
			names = append(names, path.Base(made.path))
		}
	}
	for _, name := range d.ServiceNames() {
		if s := d.Services[name]; slices.Contains([]string{"mc", "minio", "minio-client"}, imageName(s.Image)) {
			client, _ := d.dryRun(s) // the calls before an error count
			names = append(names, madeBuckets(client.shell.unknown)...)
		}
	}
	d.set("Buckets", slices.Compact(slices.Sorted(slices.Values(names))))
}

// madeBuckets returns the buckets that calls of mc mb make.
func madeBuckets(calls []call) (names []string) {
	for _, c := range calls {
		if i := slices.Index(c.args, "mb"); i > 0 && path.Base(c.args[0]) == "mc" {
			for _, arg := range c.args[i+1:] {
				if parts := strings.Split(arg, "/"); len(parts) > 1 && !repo.IsFlag(arg) { // an alias and a bucket
					names = append(names, parts[1])
				}
			}
		}
	}
	return names
}

// dialedPort returns the port at which the commands reach the service.
func (d *dependency) dialedPort(usual int) int {
	hosts := strings.ReplaceAll(regexp.QuoteMeta(strings.Join(aliases(d.config, ""), " ")), " ", "|")
	address := regexp.MustCompile(`\b(?:` + hosts + `):([1-9]\d{1,4})\b`)
	for _, c := range d.r.Commands {
		if match := address.FindStringSubmatch(strings.Join(slices.Concat(c.Env, c.Args), " ")); match != nil {
			port, _ := strconv.Atoi(match[1]) // it has only digits
			return port
		}
	}
	return usual
}
