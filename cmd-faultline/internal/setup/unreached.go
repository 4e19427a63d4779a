package setup

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// Many repositories have no compose file, and their developers run a database by hand. This file adds the services
// that a program dials in vain. That takes two rounds of the survey. The first shows a name, or a port of localhost.
// The second has a decoy there, which shows the port and whom the program logs in as.

const (
	postgresPort = 5432
	redisPort    = 6379
	natsPort     = 4222
)

// usualPorts has the services that programs expect at ports.
var usualPorts = map[int]string{
	postgresPort: "postgres",
	redisPort:    "redis",
	natsPort:     "nats",
	25:           "smtp",
	465:          "smtp",
	587:          "smtp",
	1025:         "smtp",
	2525:         "smtp",
}

// splitAddress returns the parts of an entry of [finding.Unreached]. The port of a name is 0.
func splitAddress(address string) (host string, port int) {
	host, number, _ := strings.Cut(address, ":")
	port, _ = strconv.Atoi(number)
	return host, port
}

// supplyServices takes the next step toward the services that the commands have not reached. It reports whether
// the survey should run again.
func (m *module) supplyServices(seen *observation) (again bool) {
	failing := m.failing(seen.Findings)
	dialed := slices.Sorted(maps.Keys(seen.Greetings))
	for i, c := range m.Commands {
		f := seen.Findings[i]
		fails := slices.ContainsFunc(failing, func(other failure) bool { return other.command == c })
		if c.main == nil || m.lackedProducts(f) != nil || c.guessed && !fails && !f.listens() {
			continue
		}
		for _, address := range f.Unreached {
			switch host, port := splitAddress(address); {
			case port == 0 && (fails || !strings.Contains(host, ".")): // a program that runs can do without the internet
				again = m.addDecoy(host) || again
			case host == "localhost" && usualPorts[port] != "" && !c.forwards(port) && (c.isLocal || !m.composeHas(port)):
				to := m.localService(port)
				c.Forwards, again = append(slices.Clip(c.Forwards), forward{Port: port, Address: fmt.Sprint(to, ":", port), host: to}), true
			default:
				dialed = append(dialed, address)
			}
		}
	}
	for _, address := range dialed {
		again = m.replaceDecoy(address, seen.Greetings[address]) || again
	}
	return again
}

// composeHas reports whether the compose file starts the service of a port. A container that dials it on localhost then
// has a mistake, which the test must show. Otherwise the deployment leaves that service to its user.
func (m *module) composeHas(port int) bool {
	return slices.Contains(m.composed, usualPorts[port])
}

// addDecoy adds a decoy with a host name, and reports whether it has.
func (m *module) addDecoy(host string) bool {
	host = strings.ToLower(host)
	isKnown := slices.ContainsFunc(m.Absent, func(s *absentService) bool { return s.Name == host || slices.Contains(s.Aliases, host) })
	isName := host != "" && strings.Trim(host, "abcdefghijklmnopqrstuvwxyz0123456789-_.") == ""
	if isKnown || !isName || slices.Contains(m.hosts, host) || !m.mayWrite(host) {
		return false
	}
	decoy := &absentService{Name: m.freeName(host), Decoy: true}
	if decoy.Name != host {
		decoy.Aliases = []string{host}
	}
	m.Absent = append(m.Absent, decoy)
	return true
}

// localService returns the node for a port of localhost. It adds a decoy if the test has no such service.
func (m *module) localService(port int) string {
	for _, s := range m.Services {
		if s.Package == usualPorts[port] && s.Package != "smtp" { // a mail server may have another port
			return s.Name
		}
	}
	for _, c := range m.Commands {
		if i := slices.IndexFunc(c.Forwards, func(f forward) bool { return f.Port == port }); i >= 0 {
			return c.Forwards[i].host
		}
	}
	decoy := &absentService{Name: m.freeName(usualPorts[port]), Decoy: true}
	m.Absent = append(m.Absent, decoy)
	return decoy.Name
}

// replaceDecoy puts the service that an address stands for in place of its decoy, and reports whether it has.
func (m *module) replaceDecoy(address string, greeting []byte) bool {
	host, port := splitAddress(address)
	i := slices.IndexFunc(m.Absent, func(s *absentService) bool { return s.Decoy && s.Name == host })
	if i < 0 || usualPorts[port] == "" {
		return false
	}
	s := &service{Name: host, Package: usualPorts[port], Aliases: m.Absent[i].Aliases}
	var sent []string // by the program
	switch s.Package {
	case "postgres":
		user, database := postgresLogin(greeting)
		s.Options, s.lacksSchema, sent = fmt.Sprintf("User: %q, Database: %q", user, database), true, []string{user, database}
	case "redis":
		if password := redisPassword(greeting); password != "" {
			s.Options, sent = fmt.Sprintf("Password: %q", password), []string{password}
		}
	case "smtp":
		s.Options = fmt.Sprint("Port: ", port, map[int]string{465: ", TLS: smtp.ImplicitTLS", 587: ", TLS: smtp.StartTLS"}[port])
	}
	if !m.mayWrite(sent...) {
		m.note("the application logs in to %s with values from a file that git ignores, so add services/%s yourself", address, s.Package)
		return false
	}
	m.Absent = slices.Delete(m.Absent, i, i+1)
	if port == natsPort {
		m.Commands = append(m.Commands, natsWithJetStream(s.Name, s.Aliases))
		m.note("the application expects NATS, which the deployment does not start; added %s, with JetStream", s.Name)
		return true
	}
	m.Services = append(m.Services, s)
	m.note("the application expects a server on port %d, which the deployment does not start; added %s as services/%s with the options {%s}", port, s.Name, s.Package, s.Options)
	return true
}

// postgresLogin reads the first message of a client of PostgreSQL. Its parameters follow a length and a version.
func postgresLogin(message []byte) (user, database string) {
	parameters := map[string]string{}
	for words := bytes.Split(message[min(8, len(message)):], []byte{0}); len(words) >= 2; words = words[2:] {
		parameters[string(words[0])] = string(words[1])
	}
	user = cmp.Or(parameters["user"], "postgres")
	return user, cmp.Or(parameters["database"], user)
}

// redisPassword returns the password in a client's first command, which is AUTH [USER] PASSWORD or
// HELLO VERSION AUTH USER PASSWORD. It returns "" for other commands.
func redisPassword(command []byte) string {
	lines := strings.Split(string(command), "\r\n") // a count of words, and then the length and the text of each
	count, _ := strconv.Atoi(strings.TrimPrefix(lines[0], "*"))
	var words []string
	for i := 2; i < len(lines) && len(words) < count; i += 2 {
		words = append(words, lines[i])
	}
	switch i := slices.IndexFunc(words, func(w string) bool { return strings.EqualFold(w, "auth") }); {
	case i == 0 && len(words) > 1:
		return words[len(words)-1]
	case i == 2 && len(words) > 4 && strings.EqualFold(words[0], "hello"):
		return words[4]
	}
	return ""
}
