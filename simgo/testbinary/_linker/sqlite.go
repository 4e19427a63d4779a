package ld

import (
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"cmd/link/internal/loader"
	"cmd/link/internal/relink"
)

// sqliteObjects has the contents of hostobj, if SQLite is simulated in this binary. See package simgo/internal/sqlite.
var sqliteObjects []relink.Object

// redirectSQLite decides whether SQLite is simulated. It must run before the linker resolves references.
func (ctxt *Link) redirectSQLite() {
	isDriver := func(h Hostobj) bool { return h.pkg == relink.Driver }
	if !slices.ContainsFunc(hostobj, isDriver) || ctxt.LibraryByPkg[relink.Host] == nil || !ctxt.IsExternal() {
		return
	}
	if slices.ContainsFunc(hostobj, func(h Hostobj) bool { return strings.HasPrefix(h.pkg, relink.Driver+"#") }) {
		Exitf("the test and its commands have different builds of %s, and a binary has room for one SQLite; "+
			"require the same version everywhere, and pass the commands' build tags to go test", relink.Driver)
	}
	objects := make([]relink.Object, len(hostobj))
	for i, h := range hostobj {
		objects[i] = relink.Object{Package: h.pkg, Data: h.contents()}
	}
	if err := relink.Rewrite(objects); err != nil {
		addstrdata1(ctxt, "github.com/hmdsefi/faultline/simgo.whyRealSQLite="+err.Error())
		return
	}
	sqliteObjects, loader.SimulatesSQLite = objects, true
}

func (h Hostobj) contents() []byte {
	data := make([]byte, h.length)
	f, err := os.Open(h.file)
	if err == nil {
		defer f.Close()
		_, err = f.ReadAt(data, h.off)
	}
	if err != nil {
		Exitf("cannot read the C code of %s: %v", h.pkg, err)
	}
	return data
}

// linkSQLite gives the C linker the rewritten objects, and the functions that they call.
func (ctxt *Link) linkSQLite() {
	if sqliteObjects == nil {
		return
	}
	dir, err := os.MkdirTemp(*flagTmpdir, "sqlite")
	if err == nil {
		err = os.CopyFS(dir, relink.Source)
	}
	for i, o := range sqliteObjects {
		if h := &hostobj[i]; o.Package == relink.Driver && err == nil {
			h.file, h.off, h.length = filepath.Join(dir, strconv.Itoa(i)), 0, int64(len(o.Data))
			err = os.WriteFile(h.file, o.Data, 0o600)
		}
	}
	if err != nil {
		Exitf("cannot write the C code that simulates SQLite: %v", err)
	}
	flagExtldflags = append(flagExtldflags, "-O1", "-xc", filepath.Join(dir, relink.Library), "-xnone", "-pthread")
}
