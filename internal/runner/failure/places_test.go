package failure

import (
	"path/filepath"
	"reflect"
	"runtime"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

func TestWaitsTellFailuresApart(t *testing.T) {
	index := runtime.FuncForPC(reflect.ValueOf(strings.Index).Pointer())
	library, _ := index.FileLine(index.Entry())
	waits := func(function, file string, holdsLock bool) kernel.Wait {
		stack := []runtime.Frame{{Function: "sync.(*Mutex).Lock", File: library}, {Function: function, File: file}}
		return kernel.Wait{Stack: stack, HoldsLock: holdsLock}
	}
	holder := func(function string) kernel.Wait { return waits(function, "/kv/kv_test.go", true) }
	other := func(function string) kernel.Wait { return waits(function, "/kv/kv_test.go", false) }
	check := func(kind, functions string, waits ...kernel.Wait) {
		t.Helper()
		got := Site(&kernel.Failure{Kind: kind, Check: kind, Message: "stuck", Facts: &kernel.Facts{Waits: waits}})
		if got != "stuck @ "+functions {
			t.Errorf("the site is %q, want the functions %q", got, functions)
		}
		for pin, want := range map[string]bool{"stuck": true, "reworded @ " + functions: true, "stuck @ kv.Other": false} {
			if finding.SameAfterEdits(finding.Key{Site: pin}, finding.Key{Site: got}) != want {
				t.Errorf("SameAfterEdits(%q, %q) is %v", pin, got, !want)
			}
		}
	}
	check(KindDeadlock, "kv.Get and kv.Put", holder("kv.Put"), holder("kv.Get"))
	check(KindDeadlock, "kv.Get and kv.Put", other("kv.Scan"), holder("kv.Get"), holder("kv.Put"))
	check(KindDeadlock, "kv.Close", other("kv.Close"))
	check(simgo.KindLeak, "kv.flush", other("kv.watch"), other("kv.flush"))
	check(simgo.KindLeak, "crypto/tls.wait", waits("crypto/tls.wait", filepath.ToSlash(library), false))
}

func TestPlaceOfPanicHasNoArguments(t *testing.T) {
	for _, arguments := range []string{"()", "(...)", "(0xc000123450, {0x136c4ff?, 0x5})"} {
		stack := "goroutine 7 [running]:\nexample.com/kv.(*Store).open" + arguments + "\n\t/kv/store.go:12 +0x45\n"
		got := Places(&kernel.Failure{Kind: kernel.KindPanic, Stack: stack})
		if want := (runtime.Frame{Function: "example.com/kv.(*Store).open", File: "/kv/store.go", Line: 12}); len(got) != 1 || got[0] != want {
			t.Errorf("with the arguments %s, the places are %+v; want %+v", arguments, got, want)
		}
	}
}
