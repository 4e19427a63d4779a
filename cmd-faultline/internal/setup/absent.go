package setup

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// product is a dependency that faultline has no stand-in for, and that applications cannot do without.
type product struct {
	name   string
	images *regexp.Regexp
	port   int
	advice string // if there is a better way than a fake
}

var products = []product{
	{"MySQL", regexp.MustCompile(`mysql|mariadb|percona`), 3306, "if the application supports PostgreSQL or SQLite, use those settings"},
	{"RabbitMQ", regexp.MustCompile(`rabbitmq`), 5672, ""},
	{"MongoDB", regexp.MustCompile(`^mongo(db.*)?$`), 27017, ""},
	{"Elasticsearch", regexp.MustCompile(`^(elastic|open)search`), 9200, ""},
	{"Cassandra", regexp.MustCompile(`cassandra|scylla`), 9042, ""},
	{"ClickHouse", regexp.MustCompile(`clickhouse`), 8123, ""},
	{"CockroachDB", regexp.MustCompile(`cockroach`), 26257, "services/postgres may do in its place"},
	{"SQL Server", regexp.MustCompile(`mssql`), 1433, ""},
}

// productOf returns the product in an image, and whether it is one of those.
func productOf(image string) (product, bool) {
	if i := slices.IndexFunc(products, func(p product) bool { return p.images.MatchString(imageName(image)) }); i >= 0 {
		return products[i], true
	}
	return product{name: image}, false
}

// lacking says what a user can do about a dependency that the test lacks.
func (p product) lacking(host string) string {
	advice := fmt.Sprintf("turn off that part of the application, or put a fake or a server written in Go at that name with w.GoServer(%q, ...)", host)
	if p.advice != "" {
		advice = p.advice + "; or " + advice
	}
	return fmt.Sprintf("faultline has no stand-in for %s: %s", p.name, advice)
}

// noteAbsent names the absent services that a command has tried to reach.
func (m *module) noteAbsent(c *command, f finding, fails bool) {
	dialed := slices.DeleteFunc(slices.Clone(m.Absent), func(s *absentService) bool { return !slices.Contains(f.Dialed, s.Name) })
	hasCause := slices.ContainsFunc(dialed, func(s *absentService) bool {
		_, isEssential := productOf(s.image)
		return isEssential
	})
	for _, s := range dialed {
		p, isEssential := productOf(cmp.Or(s.image, s.Name))
		if !isEssential && (hasCause || !fails) {
			m.note("%s connects to %s, which the test lacks; those connections fail", c.Name, s.Name)
			continue
		}
		c.lacksService = true
		m.problems = append(m.problems, fmt.Sprintf("%s needs the service %s (%s), and %s", c.Name, s.Name, s.place, p.lacking(s.Name)))
	}
}

var refusedLocally = regexp.MustCompile(`(?:127\.0\.0\.1|\[::1\]|localhost|0\.0\.0\.0|tcp ):(\d+): connect: connection refused`)

// noteLocalhost explains the connections to localhost in the output of a failed test.
func (m *module) noteLocalhost(output string) {
	for _, match := range refusedLocally.FindAllStringSubmatch(strings.Join(strings.Fields(output), " "), -1) { // long lines are wrapped
		advice := "give it the name of the dependency's node, and add that node if the test lacks it"
		if i := slices.IndexFunc(products, func(p product) bool { return fmt.Sprint(p.port) == match[1] }); i >= 0 {
			advice = products[i].lacking("db")
		}
		m.note("a program connects to port %s of localhost, which is its own node; %s", match[1], advice)
	}
}
