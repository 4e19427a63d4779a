package simgo

import (
	"crypto/rand"
	"io"
	"net"
	"os"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"time"
)

// startZone is the time zone of the real machine, which the test may have replaced since.
var startZone = time.Local //faultline:allow package-var it is only read

// localUTC is the local time zone of a test. As on a real machine, it is another value than [time.UTC]. Some libraries
// compare a zone with [time.Local] to learn whether the user has named it.
var localUTC = time.FixedZone("UTC", 0) //faultline:allow package-var it is only read

// hostVariables are environment variables that describe the machine and the session of
// whoever runs the test. A program that reads them would run differently elsewhere.
var hostVariables = map[string]bool{
	"HOME": true, "HOSTNAME": true, "LOGNAME": true, "MAIL": true, "OLDPWD": true, "PATH": true, "PWD": true,
	"SHELL": true, "SHLVL": true, "TERM": true, "TMPDIR": true, "TZ": true, "USER": true, "_": true,
	"LANG": true, "LANGUAGE": true, "DISPLAY": true, "EDITOR": true, "VISUAL": true, "PAGER": true, "COLORTERM": true,
	"ALL_PROXY": true, "FTP_PROXY": true, "HTTP_PROXY": true, "HTTPS_PROXY": true, "NO_PROXY": true,
	"SSL_CERT_DIR": true, "SSL_CERT_FILE": true,
	assertionsVariable: true,
	"GOCOVERDIR":       true, "GODEBUG": true, "GOGC": true, "GOMAXPROCS": true, "GOMEMLIMIT": true, "GORACE": true, "GOTRACEBACK": true,
}

// hostPrefixes are how the names of further such variables begin. The settings of the
// simulation are among them: a program must not depend on how its test is run.
var hostPrefixes = []string{"DBUS_", "FAULTLINE_", "LC_", "SIMGO_MESSAGES", "SIMGO_SUITE", "SSH_", "XDG_"}

// DescribesHost reports whether an environment variable describes the real machine. Programs do not inherit it.
func DescribesHost(name string) bool {
	name = strings.ToUpper(name) // proxies have both spellings
	return hostVariables[name] || slices.ContainsFunc(hostPrefixes, func(prefix string) bool { return strings.HasPrefix(name, prefix) })
}

var (
	secretName = regexp.MustCompile(`(?i)secret|passw(or)?d|passphrase|credential|token|api_?key|private_key|(^|_)(key|pass|pat|auth|jwt|dsn)$`)
	// secretValue matches a URL or a connection string with a password, and a private key.
	secretValue = regexp.MustCompile(`(?i)://[^/:@\s]*:[^/@\s]+@|\bpassword=|PRIVATE KEY-----`)
)

// MayBeSecret reports whether an environment variable looks like a secret. Commands do not inherit it, because what they
// print becomes a part of artifacts.
func MayBeSecret(name, value string) bool {
	return secretName.MatchString(name) || secretValue.MatchString(value)
}

// AssertionsFile is the device to which the Antithesis SDK in a program writes its assertions.
const AssertionsFile = "/dev/assertions"

// assertionsVariable tells the SDK where to write.
const assertionsVariable = "ANTITHESIS_SDK_LOCAL_OUTPUT"

// filtered is an environment of the test, and what programs and commands find of it.
type filtered struct{ test, programs, commands []string }

// lastFiltered saves the runs of a small test a twentieth of their time.
var lastFiltered atomic.Pointer[filtered] //faultline:allow package-var it is a cache

// nodeEnv returns the variables that every node has.
func nodeEnv() []string {
	return []string{"HOME=/root", "PATH=/usr/local/bin:/usr/bin:/bin", "USER=root", assertionsVariable + "=" + AssertionsFile}
}

// filterEnv returns what programs find of the environment of the test: everything except
// for variables that describe the real machine. Commands also lack secrets. Callers must not change the result.
func filterEnv(environ []string) *filtered {
	if last := lastFiltered.Load(); last != nil && slices.Equal(last.test, environ) {
		return last
	}
	env := &filtered{test: environ, programs: nodeEnv(), commands: nodeEnv()}
	for _, pair := range environ {
		name, value, _ := strings.Cut(pair, "=")
		if DescribesHost(name) {
			continue
		}
		env.programs = append(env.programs, pair)
		if !MayBeSecret(name, value) {
			env.commands = append(env.commands, pair)
		}
	}
	lastFiltered.Store(env)
	return env
}

// inheritance is what each process takes over from the test.
type inheritance struct {
	zone    *time.Location
	chosen  bool // the test has set the zone
	random  io.Reader
	streams [3]int // the descriptors of the test's standard streams
}

// bequeath notes what processes inherit. It makes UTC the local time zone of the simulation, unless
// the test has chosen one, and returns what undoes that.
func (r *Runtime) bequeath() (undo func()) {
	zone, profileRate := time.Local, runtime.MemProfileRate
	if zone == startZone {
		time.Local = time.UTC
	}
	r.inherited = inheritance{
		zone:    time.Local,
		chosen:  zone != startZone,
		random:  rand.Reader,
		streams: [3]int{1: descriptorOf(os.Stdout), 2: descriptorOf(os.Stderr)},
	}
	outputHook = func(stream int, b []byte) { Current().Output(stream, b) }
	return func() {
		if time.Local = zone; runtime.MemProfileRate != profileRate { // the runtime needs one rate for all processes
			runtime.MemProfileRate = profileRate
		}
	}
}

// initializeLibrary sets the process's own variables of the standard library, see processVariables.
func (p *Process) initializeLibrary() {
	stdin, stdout, stderr := os.NewFile(0, "/dev/stdin"), os.NewFile(1, "/dev/stdout"), os.NewFile(2, "/dev/stderr")
	zoneName, hasZone := os.LookupEnv("TZ")
	p.Enter() // goroutines outside of the simulation read these variables too
	defer p.Leave()
	os.Stdin, os.Stdout, os.Stderr = stdin, stdout, stderr
	net.DefaultResolver = new(net.Resolver)
	time.Local, rand.Reader = p.runtime.inherited.zone, p.runtime.inherited.random
	if p.isTest() && !p.runtime.inherited.chosen {
		time.Local = localUTC
	}
	if hasZone {
		time.Local = time.UTC // also for an unknown zone, as in package time
		if zone, err := time.LoadLocation(strings.TrimPrefix(zoneName, ":")); err == nil {
			time.Local = zone
		}
	}
}
