package server

import (
	"embed" // for the source of the gate
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"

	"github.com/hmdsefi/faultline/internal/local"
	"github.com/hmdsefi/faultline/internal/runner/sqlnode/host"
)

//go:embed gate
var gateFiles embed.FS

var localInclude = regexp.MustCompile(`(?m)^#include "(.+)"$`)

// gateSource returns a file of the gate, with the text of the files that it includes.
func gateSource(name string) string {
	if name == "confine.h" {
		return host.ConfineSource
	}
	text, _ := gateFiles.ReadFile("gate/" + name) // The compiler reports what is missing.
	return localInclude.ReplaceAllStringFunc(string(text), func(line string) string {
		return gateSource(localInclude.FindStringSubmatch(line)[1])
	})
}

// oldestMajor is the first release of PostgreSQL that has the symbols that the gate needs.
const oldestMajor = 14

// Installation is an installed PostgreSQL server, with the gate and the files of an empty cluster.
type Installation struct {
	Version string // such as "15.18"

	bin    string
	locale string // of the empty cluster
	major  int
	gate   *os.File // the compiled library
	empty  *Image
}

// Find returns the installation whose programs are in bin. If bin is empty, it searches the machine.
// The error matches [errors.ErrUnsupported] if the server or a C compiler is not installed.
func Find(bin, locale string) (*Installation, error) {
	if bin == "" {
		if bin = local.PostgresBin(); bin == "" {
			return nil, host.NotInstalled("the PostgreSQL server was not found; " + local.InstallPostgres + ", or set Options.Bin")
		}
	} else if !local.HasPostgres(bin) {
		return nil, fmt.Errorf("there are no programs postgres and initdb in Options.Bin, %s; name the directory that pg_config --bindir prints", bin)
	}
	bin, err := filepath.Abs(bin)
	if err != nil {
		return nil, err
	}
	banner, err := host.Output(exec.Command(filepath.Join(bin, "postgres"), "--version"))
	if err != nil {
		return nil, err
	}
	in := &Installation{bin: bin, locale: locale, Version: versionPattern.FindString(banner)}
	if in.major = local.Major(in.Version); in.major < oldestMajor {
		return nil, host.NotInstalled(fmt.Sprintf("%s has %s, which is too old; %s", bin, banner, local.InstallPostgres))
	}
	return in, in.load(fmt.Sprint(bin, banner, locale, gateSource("gate.c"), initdbFlags))
}

var versionPattern = regexp.MustCompile(`\d+(\.\d+)*`)

// load reads the gate and the empty cluster from the user's cache, and builds them if they are missing.
func (in *Installation) load(key string) error {
	dir, err := host.Cached("postgres", key, in.build)
	if err != nil {
		return err
	}
	if in.gate, err = os.Open(filepath.Join(dir, "gate.so")); err == nil {
		in.empty, err = in.readImage(filepath.Join(dir, "data"))
	}
	if err != nil {
		return fmt.Errorf("%w; remove %s to have it made again", err, dir)
	}
	return nil
}

// build fills a directory of the cache.
func (in *Installation) build(dir string) error {
	if err := host.CompileLibrary(filepath.Join(dir, "gate.so"), gateSource("gate.c"), local.InstallPostgres); err != nil {
		return err
	}
	empty, err := in.initdb()
	if err != nil {
		return err
	}
	return empty.restore(filepath.Join(dir, "data"), nil)
}

var initdbFlags = []string{"--username=postgres", "--auth=trust", "--encoding=UTF8", "--lc-messages=C", "--no-sync", "--wal-segsize=1"}

// initdb creates an empty cluster.
func (in *Installation) initdb() (*Image, error) {
	scratch, err := newServerScratch()
	if err != nil {
		return nil, err
	}
	defer scratch.Remove()
	if _, err := host.Output(in.command(scratch, "initdb", append(initdbFlags, "--locale="+in.locale)...)); err != nil {
		if strings.Contains(err.Error(), "locale") {
			err = fmt.Errorf("%w\nOptions.Locale must be a UTF-8 locale that locale -a lists, and so must ?locale= in the URL of --with; on Debian, install locales-all", err)
		}
		return nil, err
	}
	return in.readImage(scratch.Data())
}

// command returns a program of the installation that works on the cluster in a scratch directory. It
// inherits no environment, so no PG variable can point it at another cluster.
func (in *Installation) command(s *host.Scratch, program string, args ...string) *exec.Cmd {
	cmd := exec.Command(filepath.Join(in.bin, program), args...)
	cmd.Dir, cmd.Env = s.Dir, []string{"PGDATA=" + s.Data(), "TZ=UTC"}
	cmd.SysProcAttr = &syscall.SysProcAttr{Credential: serverUser()}
	return cmd
}

// serverUser returns the user that runs the server: nobody if the test runs as root, which PostgreSQL
// refuses, and otherwise nil.
func serverUser() *syscall.Credential {
	if os.Geteuid() != 0 {
		return nil
	}
	return &syscall.Credential{Uid: 65534, Gid: 65534}
}
