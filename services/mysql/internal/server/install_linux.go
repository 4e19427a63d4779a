package server

import (
	"embed"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/hmdsefi/faultline/internal/runner/sqlnode/host"
)

//go:embed gate
var gateFiles embed.FS

// gateSource returns the files of the gate as one translation unit.
func gateSource() string {
	names, _ := fs.Glob(gateFiles, "gate/*.c") // embedded files have no errors
	includes := strings.NewReplacer(`#include "gate.h"`, "", `#include "confine.h"`, host.ConfineSource)
	var source strings.Builder
	for _, name := range append([]string{"gate/gate.h"}, names...) {
		text, _ := gateFiles.ReadFile(name)
		fmt.Fprintf(&source, "#line 1 %q\n%s", name, includes.Replace(string(text)))
	}
	return source.String()
}

const installAdvice = "install MySQL 8.4 or MariaDB 10.11 and a C compiler, such as with " +
	"apt-get install mariadb-server-core mariadb-client-core gcc libc6-dev"

// These are the values of [Installation.Product].
const (
	MySQL   = "MySQL"
	MariaDB = "MariaDB"
)

// Installation is an installed server that has passed the test of the gate.
type Installation struct {
	Product string
	Version string // such as "8.4.2"

	program   string
	cache     string   // the directory with the compiled gate and the files of an empty server
	permanent []string // the settings that cannot change after those files are created
}

var versionPattern = regexp.MustCompile(`\bVer (\d+(?:\.\d+)*)`)

// Find returns the installation whose server is in the directory bin. If bin is empty, it searches
// the machine. The error matches [errors.ErrUnsupported] if the server or a C compiler is missing.
// The settings, as name=value, are those with which the server will start.
func Find(bin string, settings ...string) (*Installation, error) {
	program, err := findServer(bin)
	if err != nil {
		return nil, err
	}
	banner, err := host.Output(exec.Command(program, "--no-defaults", "--version"))
	if err != nil {
		return nil, err
	}
	version := versionPattern.FindStringSubmatch(banner)
	if version == nil {
		return nil, fmt.Errorf("%s --version prints %q, which is not a version; %s", program, banner, installAdvice)
	}
	in := &Installation{Product: MySQL, Version: version[1], program: program}
	if strings.Contains(banner, MariaDB) {
		in.Product = MariaDB
	}
	if value, _ := cutSetting(settings, "lower_case_table_names"); value != "" && in.Product == MySQL {
		in.permanent = []string{"lower_case_table_names=" + value}
	}
	in.cache, err = host.Cached("mysql", fmt.Sprint(program, banner, gateSource(), in.flags("", nil)), in.build)
	return in, err
}

// usualDirs are where packages put the server. They are not on the PATH of an ordinary user.
var usualDirs = []string{"/usr/sbin", "/usr/libexec", "/usr/local/mysql/bin"}

func findServer(bin string) (string, error) {
	dirs := append(filepath.SplitList(os.Getenv("PATH")), usualDirs...)
	if bin != "" {
		dir, err := filepath.Abs(bin)
		if err != nil {
			return "", err
		}
		dirs = []string{dir}
	}
	if program := findProgram(dirs, "mariadbd", "mysqld"); program != "" {
		return filepath.EvalSymlinks(program)
	}
	if bin != "" {
		return "", fmt.Errorf("there is no program mysqld or mariadbd in Options.Bin, %s; name the directory of the server", bin)
	}
	return "", host.NotInstalled("no server of MySQL or MariaDB was found; " + installAdvice + ", or set Options.Bin")
}

// findProgram returns the first of some programs in the first absolute directory that has one, or "".
func findProgram(dirs []string, names ...string) string {
	for _, dir := range dirs {
		for _, name := range names {
			if path, err := exec.LookPath(filepath.Join(dir, name)); err == nil && filepath.IsAbs(dir) {
				return path
			}
		}
	}
	return ""
}

// base returns the root of the installation, such as /usr.
func (in *Installation) base() string { return filepath.Dir(filepath.Dir(in.program)) }

// build fills a directory of the cache, unless the gate cannot control the server.
func (in *Installation) build(dir string) error {
	in.cache = dir
	if err := host.CompileLibrary(filepath.Join(dir, "gate.so"), gateSource(), installAdvice); err != nil {
		return err
	}
	if err := in.initialize(filepath.Join(dir, "data")); err != nil {
		return err
	}
	if err := in.probe(); err != nil {
		return fmt.Errorf("the simulation cannot control %s %s (%s): %w\n%s, or set Options.Bin",
			in.Product, in.Version, in.program, err, installAdvice)
	}
	return nil
}

// initialize writes the files of an empty server to a directory.
func (in *Installation) initialize(target string) error {
	dir, err := newDirectory()
	if err != nil {
		return err
	}
	defer dir.Remove()
	cmd := exec.Command(in.program, append(in.flags(dir.Dir, nil), "--initialize-insecure")...)
	if in.Product == MariaDB {
		script := findProgram([]string{in.base() + "/bin", in.base() + "/scripts"}, "mariadb-install-db")
		if script == "" {
			return host.NotInstalled(fmt.Sprintf("%s has no program mariadb-install-db; %s", in.base(), installAdvice))
		}
		cmd = exec.Command(script, "--no-defaults", "--basedir="+in.base(), "--datadir="+dir.Data(),
			"--tmpdir="+dir.Dir, "--auth-root-authentication-method=normal", "--skip-test-db",
			"--skip-name-resolve", "--force", "--innodb-use-native-aio=0", "--"+mariaDBLogSize)
	}
	if err := dir.start(cmd); err != nil {
		return err
	}
	err = cmd.Wait()
	dir.Watch(nil)
	if err != nil {
		return fmt.Errorf("%s cannot create a data directory: %w\n%s\n%s", cmd.Path, err, dir.log(), installAdvice)
	}
	const identity = "[auto]\nserver-uuid=00000000-0000-1000-8000-000000000001\n"
	if err := os.WriteFile(filepath.Join(dir.Data(), "auto.cnf"), []byte(identity), 0o600); err != nil {
		return err
	}
	files, err := readImage(dir.Data(), nil)
	if err != nil {
		return err
	}
	return files.restore(target)
}
