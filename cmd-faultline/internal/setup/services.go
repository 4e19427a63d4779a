package setup

import (
	"cmp"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"
)

// dependencyOf returns the module of faultline that stands for a service's image, or nil.
func (m *module) dependencyOf(project *types.Project, s types.ServiceConfig) *service {
	env := func(names ...string) string {
		for _, name := range names {
			if value := s.Environment[name]; value != nil {
				return *value
			}
		}
		return ""
	}
	words := strings.Fields(strings.Join(s.Command, " "))
	flag := func(name string) string {
		if i := slices.Index(words, name); i >= 0 && i+1 < len(words) {
			return words[i+1]
		}
		return ""
	}
	var options []string
	set := func(name string, value any) {
		if value != "" {
			options = append(options, fmt.Sprintf("%s: %#v", name, value))
		}
	}
	var module string
	switch imageName(s.Image) {
	case "postgres", "postgresql", "postgis", "pgvector":
		module = "postgres"
		user := cmp.Or(env("POSTGRES_USER", "POSTGRESQL_USERNAME"), "postgres")
		set("User", user) // every password is accepted
		set("Database", cmp.Or(env("POSTGRES_DB", "POSTGRESQL_DATABASE"), user))
		set("Migrations", m.migrations(project, s))
	case "redis", "valkey", "redis-stack", "redis-stack-server":
		module = "redis"
		set("Password", cmp.Or(flag("--requirepass"), env("REDIS_PASSWORD")))
		if flag("--appendonly") == "yes" {
			set("Persistent", true)
		}
	case "kafka", "cp-kafka", "kafka-native", "redpanda":
		module = "kafka"
		options = append(options, "Port: "+m.dialedPort(project, s, "9092"))
	case "minio":
		module = "s3"
		options = append(options, "Port: "+m.dialedPort(project, s, "9000"))
		if names := buckets(project, env("MINIO_DEFAULT_BUCKETS")); names != nil {
			set("Buckets", names)
		}
	default:
		return nil
	}
	return &service{Name: s.Name, Package: module, Options: strings.Join(options, ", "), Aliases: aliases(s, s.Name)}
}

// migrations returns the SQL file or directory that builds the schema of a database, or "". The database's
// image applies it, or the image of a migration tool.
func (m *module) migrations(project *types.Project, db types.ServiceConfig) string {
	var sources []string
	for _, name := range project.ServiceNames() {
		s := project.Services[name]
		_, needsDB := s.DependsOn[db.Name]
		for _, v := range s.Volumes {
			applied := name == db.Name && strings.HasPrefix(v.Target, "/docker-entrypoint-initdb.d") || needsDB && migrationTool.MatchString(imageName(s.Image))
			if files, _ := fs.Glob(os.DirFS(v.Source), "*.sql"); applied && m.isConfiguration(v.Source) && (files != nil || filepath.Ext(v.Source) == ".sql") {
				sources = append(sources, v.Source)
			}
		}
	}
	if sources == nil {
		return ""
	}
	chosen := sources[0]
	if len(sources) > 1 && filepath.Ext(chosen) == ".sql" {
		chosen = filepath.Dir(chosen)
	}
	for _, source := range sources {
		if source != chosen && (filepath.Dir(source) != chosen || filepath.Ext(source) != ".sql") {
			m.note("left out of %s: the SQL in %s", db.Name, m.fromRoot(source))
		}
	}
	return m.fromTest(chosen)
}

var (
	migrationTool = regexp.MustCompile(`^(migrate|goose(-docker)?|dbmate|flyway|atlas)$`)
	defaultBucket = regexp.MustCompile(`([\w.-]+)(?::\w+)?`) // with its policy
	makeBucket    = regexp.MustCompile(`\bmb (?:-\S+ )*[\w-]+/([\w.-]+)`)
)

// buckets returns the buckets in a list, and those that a service makes with MinIO's client.
func buckets(project *types.Project, list string) (names []string) {
	matches := defaultBucket.FindAllStringSubmatch(list, -1)
	for _, s := range project.Services {
		matches = append(matches, makeBucket.FindAllStringSubmatch(strings.Join(slices.Concat(s.Entrypoint, s.Command), " "), -1)...)
	}
	for _, match := range matches {
		names = append(names, match[1])
	}
	return slices.Compact(slices.Sorted(slices.Values(names)))
}

// dialedPort returns the port at which the commands reach a service.
func (m *module) dialedPort(project *types.Project, server types.ServiceConfig, usual string) string {
	address := regexp.MustCompile(`\b(?:` + strings.ReplaceAll(regexp.QuoteMeta(strings.Join(aliases(server, ""), " ")), " ", "|") + `):([1-9]\d{1,4})\b`)
	for _, name := range project.ServiceNames() {
		s := project.Services[name]
		if main, _ := m.mainOf(s); main == nil {
			continue
		}
		settings := slices.Sorted(slices.Values(s.Environment.ToMapping().Values()))
		if match := address.FindStringSubmatch(strings.Join(append(settings, s.Command...), " ")); match != nil {
			return match[1]
		}
	}
	return usual
}
