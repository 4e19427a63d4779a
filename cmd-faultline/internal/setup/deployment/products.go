package deployment

import (
	"fmt"
	"regexp"
	"slices"
)

// Product is a dependency that faultline has no stand-in for, and that applications cannot do without.
type Product struct {
	Name   string
	images *regexp.Regexp
	Port   int
	Advice string // if there is a better way than a fake
}

// Products lists the dependencies for which init has advice.
var Products = []Product{
	{"RabbitMQ", regexp.MustCompile(`rabbitmq`), 5672, ""},
	{"MongoDB", regexp.MustCompile(`^mongo(db.*)?$`), 27017, ""},
	{"Elasticsearch", regexp.MustCompile(`^(elastic|open)search`), 9200, ""},
	{"Cassandra", regexp.MustCompile(`cassandra|scylla`), 9042, ""},
	{"ClickHouse", regexp.MustCompile(`clickhouse`), 8123, ""},
	{"CockroachDB", regexp.MustCompile(`cockroach`), 26257, "services/postgres may do in its place"},
	{"SQL Server", regexp.MustCompile(`mssql`), 1433, ""},
}

// ProductOf returns the product in an image, and whether it is one of those.
func ProductOf(image string) (Product, bool) {
	if i := slices.IndexFunc(Products, func(p Product) bool { return p.images.MatchString(imageName(image)) }); i >= 0 {
		return Products[i], true
	}
	return Product{Name: image}, false
}

// Lacking says what a user can do about a dependency that the test lacks.
func (p Product) Lacking(host string) string {
	advice := fmt.Sprintf("turn off that part of the application, or put a fake or a server written in Go at that name with w.GoServer(%q, ...)", host)
	if p.Advice != "" {
		advice = p.Advice + "; or " + advice
	}
	return fmt.Sprintf("faultline has no stand-in for %s: %s", p.Name, advice)
}

// StandInAdvice says how to put a stand-in at the address of an image that init does not know.
func StandInAdvice(host string, port int) string {
	return fmt.Sprintf("if it speaks S3, import services/s3, add s3.Add(w, %q, s3.Options{Port: %d}) and run "+
		"go mod tidy (services/postgres, mysql, redis, kafka and smtp have an Add too)", host, port)
}
