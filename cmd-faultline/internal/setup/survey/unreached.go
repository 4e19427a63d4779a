package survey

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/hmdsefi/faultline/cmd-faultline/internal/setup/deployment"
)

// Many repositories have no compose file, and their developers run a database by hand. This file adds the services
// that a program dials in vain. That takes two rounds of the survey. The first shows a name, or a port of localhost.
// The second has a decoy there, which shows the port and whom the program logs in as.

// splitAddress returns the parts of an entry of [finding.Unreached]. The port of a name is 0.
func splitAddress(address string) (host string, port int) {
	host, number, _ := strings.Cut(address, ":")
	port, _ = strconv.Atoi(number)
	return host, port
}

// supplyServices takes the next step toward the services that the commands have not reached. It reports whether
// the survey should run again.
func (sv *surveyor) supplyServices(seen *observation) (again bool) {
	failing := sv.failing(seen.Findings)
	dialed := slices.Sorted(maps.Keys(seen.Greetings))
	for i, c := range sv.Commands {
		f := seen.Findings[i]
		fails := slices.ContainsFunc(failing, func(other failure) bool { return other.Command == c })
		if c.Main == nil || sv.lackedProducts(f) != nil || c.Guessed && !fails && !f.listens() {
			continue
		}
		for _, address := range f.Unreached {
			switch host, port := splitAddress(address); {
			case port == 0 && (fails || !strings.Contains(host, ".")): // a program that runs can do without the internet
				again = sv.addDecoy(host) || again
			case host == "localhost" && deployment.UsualPorts[port] != "" && !c.HasForward(port) && (c.IsLocal || !sv.ComposeHas(port)):
				to := sv.localService(port)
				c.Forwards, again = append(slices.Clip(c.Forwards), deployment.Forward{Port: port, Address: fmt.Sprint(to, ":", port), Host: to}), true
			default:
				dialed = append(dialed, address)
			}
		}
	}
	for _, address := range dialed {
		again = sv.replaceDecoy(address, seen.Greetings[address]) || again
	}
	return again
}

// addDecoy adds a decoy with a host name, and reports whether it has.
func (sv *surveyor) addDecoy(host string) bool {
	host = strings.ToLower(host)
	isKnown := slices.ContainsFunc(sv.Absent, func(s *deployment.AbsentService) bool { return s.Name == host || slices.Contains(s.Aliases, host) })
	isName := host != "" && strings.Trim(host, "abcdefghijklmnopqrstuvwxyz0123456789-_.") == ""
	if isKnown || !isName || sv.HasHost(host) || !sv.MayWrite(host) {
		return false
	}
	decoy := &deployment.AbsentService{Name: sv.FreeName(host), Decoy: true}
	if decoy.Name != host {
		decoy.Aliases = []string{host}
	}
	sv.Absent = append(sv.Absent, decoy)
	return true
}

// localService returns the node for a port of localhost. It adds a decoy if the test has no such service.
func (sv *surveyor) localService(port int) string {
	for _, s := range sv.Services {
		if s.Package == deployment.UsualPorts[port] && s.Package != "smtp" { // a mail server may have another port
			return s.Name
		}
	}
	for _, c := range sv.Commands {
		if i := slices.IndexFunc(c.Forwards, func(f deployment.Forward) bool { return f.Port == port }); i >= 0 {
			return c.Forwards[i].Host
		}
	}
	decoy := &deployment.AbsentService{Name: sv.FreeName(deployment.UsualPorts[port]), Decoy: true}
	sv.Absent = append(sv.Absent, decoy)
	return decoy.Name
}

// replaceDecoy puts the service that an address stands for in place of its decoy, and reports whether it has.
func (sv *surveyor) replaceDecoy(address string, greeting []byte) bool {
	host, port := splitAddress(address)
	i := slices.IndexFunc(sv.Absent, func(s *deployment.AbsentService) bool { return s.Decoy && s.Name == host })
	if i < 0 || deployment.UsualPorts[port] == "" {
		return false
	}
	s := &deployment.Service{Name: host, Package: deployment.UsualPorts[port], Aliases: sv.Absent[i].Aliases}
	var sent []string // by the program
	switch s.Package {
	case "postgres":
		user, database := postgresLogin(greeting)
		s.Options, s.LacksSchema, sent = fmt.Sprintf("User: %q, Database: %q", user, database), true, []string{user, database}
	case "mysql":
		database := mysqlDatabase(greeting)
		s.Options, s.LacksSchema, sent = fmt.Sprintf("Database: %q", cmp.Or(database, "app")), true, []string{database}
	case "redis":
		if password := redisPassword(greeting); password != "" {
			s.Options, sent = fmt.Sprintf("Password: %q", password), []string{password}
		}
	case "smtp":
		s.Options = fmt.Sprint("Port: ", port, map[int]string{465: ", TLS: smtp.ImplicitTLS", 587: ", TLS: smtp.StartTLS"}[port])
	}
	if !sv.MayWrite(sent...) {
		sv.Note("the application logs in to %s with values from a file that git ignores, so add services/%s yourself", address, s.Package)
		return false
	}
	sv.Absent = slices.Delete(sv.Absent, i, i+1)
	if port == deployment.NATSPort {
		sv.Commands = append(sv.Commands, deployment.NATSWithJetStream(s.Name, s.Aliases))
		sv.Note("the application expects NATS, which the deployment does not start; added %s, with JetStream", s.Name)
		return true
	}
	sv.Services = append(sv.Services, s)
	sv.Note("the application expects a server on port %d, which the deployment does not start; added %s as services/%s with the options {%s}", port, s.Name, s.Package, s.Options)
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

// mysqlDatabase returns the database in the first packet of a client of MySQL, or "". The database follows the
// user's name, and a password that begins with its length.
func mysqlDatabase(packet []byte) string {
	const capabilitiesAt, userAt, withDatabase = 4, 36, 1 << 3
	_, rest, _ := bytes.Cut(packet[min(userAt, len(packet)):], []byte{0})
	if len(rest) == 0 || packet[capabilitiesAt]&withDatabase == 0 {
		return ""
	}
	database, _, _ := bytes.Cut(rest[min(1+int(rest[0]), len(rest)):], []byte{0})
	return string(database)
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
