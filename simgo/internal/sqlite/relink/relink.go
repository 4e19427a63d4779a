// Package relink prepares the compiled C code of the SQLite driver for package sqlite. It becomes part of the
// linker of package testbinary, so it imports only the standard library.
package relink

import (
	"debug/elf"
	"embed"
	"errors"
	"fmt"
	"strings"
)

const (
	// Driver is the import path of the driver.
	Driver = "github.com/mattn/go-sqlite3"
	// Host is the import path of the package that runs the driver's C code.
	Host = "github.com/hmdsefi/faultline/simgo/internal/sqlite"
	// Call is the function that the driver calls in place of runtime.cgocall.
	Call = Host + ".callC"
	// Library is the file of [Source] that the C linker must compile with the rewritten objects.
	Library = "c/libc.c"
)

// Source has the files of this package.
//
//go:embed relink.go imports.go object.go c
var Source embed.FS //faultline:allow package-var go:embed needs a variable

// Object is a file that the C compiler has made for a package.
type Object struct {
	Package string
	Data    []byte
}

// Rewrite changes the driver's objects among all objects of a binary. If this build of the driver cannot be
// simulated, Rewrite changes nothing, and the error tells the user why.
func Rewrite(objects []Object) error {
	parsed := make([]*object, len(objects))
	exports := map[string]bool{}
	for i, o := range objects {
		var err error
		if parsed[i], err = parse(o.Data); err != nil {
			return fmt.Errorf("the C code of %s cannot be read: %w; build without -flto", o.Package, err)
		}
		for _, s := range parsed[i].symbols {
			if o.Package == Driver && isExport(s) {
				exports[s.Name] = true
			}
		}
	}
	for i, o := range objects {
		for _, s := range parsed[i].symbols {
			if err := check(o.Package, s, exports); err != nil {
				return err
			}
		}
	}
	for i, o := range objects {
		if o.Package == Driver {
			objects[i].Data = parsed[i].renamed()
		}
	}
	return nil
}

// check returns an error if a symbol of a package keeps SQLite from being simulated. exports has the driver's symbols.
func check(pkg string, s elf.Symbol, exports map[string]bool) error {
	if pkg != Driver {
		if isImport(s) && exports[s.Name] {
			return fmt.Errorf("the C code of %s uses %s; leave that package out of the test", pkg, s.Name)
		}
		return nil
	}
	if s.Section == elf.SHN_COMMON {
		return fmt.Errorf("processes would share its variable %s; build without -flto and -fcommon", s.Name)
	}
	if isThreadLocal(s) && s.Name != stepCounter {
		return fmt.Errorf("processes would share its variable %s, which is thread-local; use an earlier release of the driver", s.Name)
	}
	if !isImport(s) || exports[s.Name] || harmless().MatchString(s.Name) {
		return nil
	}
	if strings.HasPrefix(s.Name, "sqlite3_") {
		return errors.New("it is the system's library; build without the tag libsqlite3")
	}
	if _, ok := replacement(s.Name); !ok {
		return fmt.Errorf("this build of it uses %s; build without the tag or C flag that adds it", s.Name)
	}
	return nil
}
