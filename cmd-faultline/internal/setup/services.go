package setup

import (
	"cmp"
	"fmt"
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
		if i := slices.IndexFunc(s.Volumes, func(v types.ServiceVolumeConfig) bool {
			return strings.Trim(v.Target, "/") == "docker-entrypoint-initdb.d"
		}); i >= 0 {
			set("Migrations", m.fromTest(s.Volumes[i].Source))
		}
	case "redis", "valkey", "redis-stack", "redis-stack-server":
		module = "redis"
		set("Password", cmp.Or(flag("--requirepass"), env("REDIS_PASSWORD")))
		if flag("--appendonly") == "yes" {
			set("Persistent", true)
		}
	case "kafka", "cp-kafka", "kafka-native", "redpanda":
		module = "kafka"
		options = append(options, "Port: "+dialedPort(project, s, "9092"))
	case "minio":
		module = "s3"
		options = append(options, "Port: "+dialedPort(project, s, "9000"))
		if buckets := env("MINIO_DEFAULT_BUCKETS"); buckets != "" {
			set("Buckets", strings.Split(regexp.MustCompile(`:\w+`).ReplaceAllString(buckets, ""), ",")) // without their policies
		}
	default:
		return nil
	}
	return &service{Name: s.Name, Package: module, Options: strings.Join(options, ", "), Aliases: aliases(s, s.Name)}
}

// dialedPort returns the port at which other services reach a service.
func dialedPort(project *types.Project, server types.ServiceConfig, usual string) string {
	address := regexp.MustCompile(`\b` + regexp.QuoteMeta(server.Name) + `:([1-9]\d{1,4})\b`)
	for _, name := range project.ServiceNames() {
		s := project.Services[name]
		settings := slices.Sorted(slices.Values(s.Environment.ToMapping().Values()))
		if match := address.FindStringSubmatch(strings.Join(append(settings, s.Command...), " ")); match != nil && name != server.Name {
			return match[1]
		}
	}
	return usual
}
