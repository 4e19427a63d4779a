package local

import (
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// InstallPostgres says what a machine needs for PostgreSQL.
const InstallPostgres = "install PostgreSQL 14 or later and a C compiler, such as with apt-get install postgresql gcc libc6-dev"

var number = regexp.MustCompile(`\d+`)

// Major returns the first number in a text, or 0.
func Major(text string) int {
	n, _ := strconv.Atoi(number.FindString(text))
	return n
}

// PostgresBin returns the directory of the server on the PATH, of pg_config, or of the newest package. It returns
// "" if there is none.
func PostgresBin() string {
	var dirs []string
	if path, err := exec.LookPath("postgres"); err == nil {
		if path, err = filepath.EvalSymlinks(path); err == nil {
			dirs = append(dirs, filepath.Dir(path))
		}
	}
	if dir, err := exec.Command("pg_config", "--bindir").Output(); err == nil {
		dirs = append(dirs, strings.TrimSpace(string(dir)))
	}
	for _, pattern := range usualDirs {
		found, _ := filepath.Glob(pattern) // the patterns are valid
		slices.SortFunc(found, func(a, b string) int { return Major(b) - Major(a) })
		dirs = append(dirs, found...)
	}
	if i := slices.IndexFunc(dirs, HasPostgres); i >= 0 {
		return dirs[i]
	}
	return ""
}

// usualDirs are where Debian, Red Hat, Alpine and a build from source put the server.
var usualDirs = []string{"/usr/lib/postgresql/*/bin", "/usr/pgsql-*/bin", "/usr/libexec/postgresql*", "/usr/local/pgsql/bin"}

// HasPostgres reports whether a directory has the programs of the server.
func HasPostgres(dir string) bool {
	_, noServer := exec.LookPath(filepath.Join(dir, "postgres"))
	_, noInitdb := exec.LookPath(filepath.Join(dir, "initdb"))
	return noServer == nil && noInitdb == nil
}
