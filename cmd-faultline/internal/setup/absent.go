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

// standInAdvice says how to put a stand-in at the address of an image that init does not know.
func standInAdvice(host string, port int) string {
	return fmt.Sprintf("if it speaks S3, import services/s3, add s3.Add(w, %q, s3.Options{Port: %d}) and run "+
		"go mod tidy (services/postgres, redis, kafka and smtp have an Add too)", host, port)
}

// lack is a product that a command has tried to reach.
type lack struct {
	product
	host  string
	where string // for a message
}

// lackedProducts returns the products without a stand-in that a command has tried to reach.
func (m *module) lackedProducts(f finding) (lacks []lack) {
	for _, address := range f.Unreached {
		host, number := splitAddress(address)
		s := m.absent(host)
		switch i := slices.IndexFunc(products, func(p product) bool { return p.port == number }); {
		case s != nil && !s.Decoy:
			if p, isEssential := productOf(cmp.Or(s.image, s.Name)); isEssential {
				lacks = append(lacks, lack{p, host, fmt.Sprintf("the service %s (%s)", s.Name, s.place)})
			}
		case i < 0:
		case s != nil:
			lacks = append(lacks, lack{products[i], host, "a server at " + address})
		case host == "localhost" && !slices.ContainsFunc(f.Ports, func(own port) bool { return own.Number == number }):
			lacks = append(lacks, lack{products[i], "db", "a server at " + address})
		}
	}
	return lacks
}

// absent returns the absent service with that name, or nil.
func (m *module) absent(name string) *absentService {
	if i := slices.IndexFunc(m.Absent, func(s *absentService) bool { return s.Name == name }); i >= 0 {
		return m.Absent[i]
	}
	return nil
}

// noteAbsent names the servers that a command has not reached.
func (m *module) noteAbsent(c *command, f finding, fails bool) {
	lacks := m.lackedProducts(f)
	for _, l := range lacks {
		m.noteLack(c, l)
	}
	for _, address := range f.Unreached {
		host, port := splitAddress(address)
		switch s := m.absent(host); {
		case slices.ContainsFunc(lacks, func(l lack) bool { return l.host == host || strings.HasSuffix(l.where, address) }):
		case s != nil && !s.Decoy && fails && lacks == nil:
			unknown := product{name: cmp.Or(s.image, s.Name), advice: standInAdvice(host, port)}
			m.noteLack(c, lack{unknown, host, fmt.Sprintf("the service %s (%s)", s.Name, s.place)})
		case s != nil && len(s.Aliases) == 1 && s.Decoy:
			m.note("%s connects to %s, which the test lacks; those connections fail", c.Name, s.Aliases[0])
		case s != nil && !s.Decoy:
			m.note("%s connects to %s, which the test lacks; those connections fail; %s",
				c.Name, host, standInAdvice(host, port))
		case s != nil || port == 0:
			m.note("%s connects to %s, which the test lacks; those connections fail", c.Name, host)
		case fails && host == "localhost":
			m.note("%s connects to port %d of localhost, which is its own node; give it the name of the dependency's node, and add that node if the test lacks it", c.Name, port)
		case fails:
			m.note("%s connects to %s, which refuses", c.Name, address)
		}
	}
}

// noteLack notes that a command cannot run without a service.
func (m *module) noteLack(c *command, l lack) {
	c.lacksService = true
	m.problems = append(m.problems, fmt.Sprintf("%s needs %s, and %s", c.Name, l.where, l.lacking(l.host)))
}
