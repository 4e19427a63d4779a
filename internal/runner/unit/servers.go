package unit

import (
	"cmp"
	"fmt"
	"net"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/hmdsefi/faultline/internal/local"
	"github.com/hmdsefi/faultline/kernel"
)

// Varies reports whether the run is in the part of the test that a systematic search varies.
func (u *Test) Varies() bool { return u.began && !u.ended && !u.tracker.holding }

func (u *Test) usedServer() bool { return u.Machine.Servers != nil && u.Machine.Servers.Used }

// Unreached returns the addresses, hosts and sockets of PostgreSQL that the test has dialed in vain.
func (u *Test) Unreached() []string {
	list := u.Machine.Net.Missing(u.Machine.Node)
	for _, file := range u.Machine.Files.Missing(u.Machine.Node) {
		if isPostgresSocket(file) {
			list = append(list, file)
		}
	}
	return list
}

func isPostgresSocket(file string) bool { return strings.HasPrefix(path.Base(file), ".s.PGSQL.") }

// noteRefusedCall adds what the simulation has refused to the failure of a test with a server. Such a test never runs on
// the real machine, so a refusal excuses none of its failed checks.
func (u *Test) noteRefusedCall(f *kernel.Failure) {
	if !u.usedServer() {
		return
	}
	refused := cmp.Or(u.containers(), u.Refusal(), u.lackingCommand(), u.refusedCall(), u.hiddenFile())
	if u.Refusal() != "" {
		i := slices.IndexFunc(u.checks, func(c check) bool { return !u.isKnown(c.failure()) })
		if i < 0 {
			return
		}
		failed := u.checks[i].failure()
		f.Kind, f.Check, f.Message, f.Facts, f.Stack = failed.Kind, failed.Check, failed.Message, failed.Facts, ""
	}
	if refused != "" && !needsNoSuspect(f) {
		f.Message += "\n\nthe test has used something that is not simulated: " + refused +
			u.either("", "\nif that is why it fails, leave it to go test with -skip, or record the failure with --accept")
	}
}

// serverHint says how to get a server that the test has dialed in vain, or returns "".
func (u *Test) serverHint() string {
	for _, address := range u.Machine.Net.Missing(u.Machine.Node) {
		_, port, _ := net.SplitHostPort(address)
		for _, kind := range local.Kinds() {
			if port == strconv.Itoa(int(kind.Port())) {
				remedy := u.either("Options.With", "--with "+string(kind))
				return fmt.Sprintf("the test dials %s, where nothing listens in the simulation; %s gives it a private server", address, remedy)
			}
		}
	}
	if len(u.failed) == 0 { // the other signs are too weak for a test that passes
		return ""
	}
	for _, host := range u.Machine.Net.Missing(u.Machine.Node) {
		if !strings.ContainsAny(host, ".:") { // as in a compose file; the lookup has failed before any port was dialed
			remedy := u.either("Options.With", fmt.Sprintf("--with postgres=%s or --with redis=%[1]s", host))
			return fmt.Sprintf("the test looks up the host %s; if that is its database, %s gives it a private server", host, remedy)
		}
	}
	for _, file := range u.Machine.Files.Missing(u.Machine.Node) {
		if isPostgresSocket(file) {
			remedy := u.either("Options.With", "--with postgres")
			return fmt.Sprintf("the test dials %s, where nothing listens in the simulation; %s gives it a private server, but only over TCP", file, remedy)
		}
	}
	return ""
}

// containers says that the test has looked for a container engine, or returns "".
func (u *Test) containers() string {
	isEngine := func(file string) bool { return path.Base(file) == "docker.sock" || path.Base(file) == "podman.sock" }
	if !slices.ContainsFunc(u.Machine.Files.Missing(u.Machine.Node), isEngine) {
		return ""
	}
	return "it starts containers; give it the address of a server of --with instead"
}

// lackingCommand says what a stand-in has refused the test, or returns "".
func (u *Test) lackingCommand() string {
	if u.Machine.Servers == nil {
		return ""
	}
	return u.Machine.Servers.Lacks
}

// isOfRealServer reports whether a driver looks at a file only to find a real server, which a local server replaces.
func (u *Test) isOfRealServer(file string) bool {
	names := []string{"postgresql", ".postgresql", ".pgpass", ".pg_service.conf"}
	return u.Machine.Servers != nil && slices.Contains(names, path.Base(file))
}
