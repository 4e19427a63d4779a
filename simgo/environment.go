package simgo

import (
	"crypto/rand"
	"io"
	"net"
	"os"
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

// DescribesHost reports whether an environment variable describes the real machine. An ordinary test does not
// inherit it.
func DescribesHost(name string) bool {
	name = strings.ToUpper(name) // proxies have both spellings
	return hostVariables[name] || slices.ContainsFunc(hostPrefixes, func(prefix string) bool { return strings.HasPrefix(name, prefix) })
}

// AssertionsFile is the device to which the Antithesis SDK in a program writes its assertions.
const AssertionsFile = "/dev/assertions"

// assertionsVariable tells the SDK where to write.
const assertionsVariable = "ANTITHESIS_SDK_LOCAL_OUTPUT"

// nodeEnv has the variables that every node has.
var nodeEnv = []string{
	"HOME=/root", "PATH=/usr/local/bin:/usr/bin:/bin", "USER=root", assertionsVariable + "=" + AssertionsFile,
}

// filtered is an environment of the real process, and what an ordinary test finds of it.
type filtered struct{ host, simulated []string }

// lastFiltered saves the runs of a small test a twentieth of their time.
var lastFiltered atomic.Pointer[filtered] //faultline:allow package-var it is a cache

// filterEnv returns what an ordinary test finds of the real environment: everything except
// for variables that describe the real machine. Callers must not change the result.
func filterEnv(environ []string) []string {
	if last := lastFiltered.Load(); last != nil && slices.Equal(last.host, environ) {
		return last.simulated
	}
	env := slices.Clone(nodeEnv)
	for _, pair := range environ {
		if name, _, _ := strings.Cut(pair, "="); !DescribesHost(name) {
			env = append(env, pair)
		}
	}
	lastFiltered.Store(&filtered{host: environ, simulated: env})
	return env
}

// environment returns the variables with which the process starts. Only an ordinary test inherits any. Other programs
// could print the secrets of a CI job, and their logs become a part of artifacts.
func (p *Process) environment() []string {
	switch {
	case p.command != nil, p.guest != nil:
		return withEnv(nodeEnv, p.launch.Env)
	case p.isTest():
		return withEnv(p.runtime.testEnv, p.runtime.Env)
	}
	return withEnv(nodeEnv, p.runtime.Env)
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
	_ = startZone.String() // it loads itself at its first use, which must not happen on a node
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
