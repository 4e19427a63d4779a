// Package local has what the runner and the services share about local servers. Those are the private databases that an
// ordinary test reaches at an address of its choice.
package local

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"net/url"
	"regexp"
	"strconv"
	"strings"

	"github.com/hmdsefi/faultline/kernel"
)

// Kind is a product that can be a local server. It is also the name of its module below services.
type Kind string

// The kinds of local servers.
const (
	Postgres Kind = "postgres"
	Redis    Kind = "redis"
)

// Kinds lists all kinds.
func Kinds() []Kind { return []Kind{Postgres, Redis} }

// Port returns the usual port of a kind, or 0 if there is no such kind.
func (k Kind) Port() uint16 { return map[Kind]uint16{Postgres: 5432, Redis: 6379}[k] }

// Server is a local server, as a user asks for it.
type Server struct {
	Kind Kind
	Host string // a name or an IP address
	Port uint16

	// A URL of PostgreSQL can give these. The first connection decides on a role or a database that is empty.
	User, Database, Locale string
}

// Address returns the address that a test dials.
func (s Server) Address() string { return net.JoinHostPort(s.Host, strconv.Itoa(int(s.Port))) }

// String returns the value of --with that stands for the server.
func (s Server) String() string {
	if s.User+s.Database+s.Locale != "" {
		u := url.URL{Scheme: string(s.Kind), User: url.User(s.User), Host: s.Address(), Path: "/" + s.Database}
		if s.Locale != "" {
			u.RawQuery = url.Values{"locale": {s.Locale}}.Encode()
		}
		return u.String()
	}
	if s.Host == localhost && s.Port == s.Kind.Port() {
		return string(s.Kind)
	}
	return string(s.Kind) + "=" + s.Address()
}

// Parse reads a value of --with: KIND, KIND=ADDRESS, URL or KIND=URL. Its errors do not quote a password.
func Parse(value string) (Server, error) {
	name, address, _ := strings.Cut(value, "=")
	kind := Kind(name)
	switch scheme, _, _ := strings.Cut(name, "://"); {
	case scheme == "mysql", scheme == "mariadb":
		return Server{}, errors.New("existing tests cannot get a private MySQL or MariaDB; " +
			"test the service in a scenario with services/mysql, which faultline init writes")
	case strings.Contains(name, "://"):
		return parseURL(value)
	case kind.Port() == 0:
		return Server{}, fmt.Errorf("%q is not a server; use postgres or redis, with an optional address as in postgres=db:5433, or a URL", name)
	case !strings.Contains(address, "://"):
		return kind.At(address)
	}
	server, err := parseURL(address)
	if err == nil && server.Kind != kind {
		err = fmt.Errorf("%s has a URL of %s; give only the URL", kind, server.Kind)
	}
	return server, err
}

func parseURL(text string) (Server, error) {
	u, err := url.Parse(text)
	if err != nil {
		return Server{}, errors.New("the URL is malformed; write it as in postgres://app@localhost:5433/shop")
	}
	kind, ok := map[string]Kind{"postgres": Postgres, "postgresql": Postgres, "redis": Redis}[u.Scheme]
	if !ok {
		return Server{}, fmt.Errorf("the URL has the scheme %q; use postgres or redis", u.Scheme)
	}
	query := u.Query()
	port := cmp.Or(query.Get("port"), u.Port(), strconv.Itoa(int(kind.Port())))
	server, err := kind.At(net.JoinHostPort(cmp.Or(query.Get("host"), u.Hostname()), port))
	if kind == Postgres {
		server.User = cmp.Or(query.Get("user"), u.User.Username())
		server.Database = cmp.Or(query.Get("dbname"), strings.TrimPrefix(u.Path, "/"))
		server.Locale = query.Get("locale")
	}
	return server, err
}

const localhost = "localhost"

var hostName = regexp.MustCompile(`^[a-z0-9_.-]*[a-z][a-z0-9_.-]*$`)

// At returns the server of a kind at an address. The address may lack its host, its port or both.
func (k Kind) At(address string) (Server, error) {
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		host, port = address, strconv.Itoa(int(k.Port()))
	}
	host = cmp.Or(strings.ToLower(host), localhost)
	if ip := net.ParseIP(host); ip.IsUnspecified() || ip.Equal(net.IPv6loopback) || host == "127.0.0.1" {
		host = localhost
	}
	number, err := strconv.ParseUint(port, 10, 16)
	if err != nil || number == 0 || net.ParseIP(host) == nil && !hostName.MatchString(host) {
		return Server{}, fmt.Errorf("%q is not an address; write a host, a port or both, such as db, :%d or db:%[2]d", address, k.Port()+1)
	}
	return Server{Kind: k, Host: host, Port: uint16(number)}, nil
}

// Host is what a run gives to its local servers.
type Host struct {
	Order   *Order
	Outside func(f func())                   // calls f outside the simulation, with real time and real sockets
	Program func(main func()) kernel.Factory // makes a node's program, which initializes no package

	// The run and its servers fill in these fields.
	Used     bool              // the test has dialed a server
	Err      error             // why a server cannot start, such as a wrong schema
	Lacks    string            // what the test has asked for that a stand-in lacks; may be empty
	Versions map[string]string // of the real servers that have started, by product
}

// Linked has a *faultline.LocalServer for each server of faultline test. The package of its kind adds it.
var Linked = map[Server]any{} //faultline:allow package-var only init functions write it
