package failure

import (
	"path/filepath"
	"reflect"
	"runtime"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

func TestWaitsTellFailuresApart(t *testing.T) {
	index := runtime.FuncForPC(reflect.ValueOf(strings.Index).Pointer())
	library, _ := index.FileLine(index.Entry())
	waits := func(head, function, file string) string {
		return "\n\n" + head + ":\nsync.(*Mutex).Lock\n\t" + library + ":1\n" + function + "\n\t" + file + ":7"
	}
	holder := func(function string) string { return waits("a goroutine"+simgo.HoldsLock, function, "/kv/kv_test.go") }
	other := func(function string) string { return waits("a goroutine", function, "/kv/kv_test.go") }
	for _, c := range []struct{ name, kind, stacks, want string }{
		{"a cycle, in any order", KindDeadlock, holder("kv.Put") + holder("kv.Get"), "stuck @ kv.Get and kv.Put"},
		{"goroutines that pile up behind it", KindDeadlock, other("kv.Scan") + holder("kv.Get") + holder("kv.Put"), "stuck @ kv.Get and kv.Put"},
		{"a wait without locks", KindDeadlock, other("kv.Close"), "stuck @ kv.Close"},
		{"two leaks", simgo.KindLeak, other("kv.watch") + other("kv.flush"), "stuck @ kv.flush"},
		{"a leak in the standard library", simgo.KindLeak, waits("a goroutine", "crypto/tls.wait", filepath.ToSlash(library)), "stuck @ crypto/tls.wait"},
	} {
		got := Site(&kernel.Failure{Kind: c.kind, Check: c.kind, Message: "stuck" + c.stacks})
		if got != c.want || !Same("stuck", got) || Same("stuck @ kv.Other", got) {
			t.Errorf("%s: the site is %q, want %q, which only an older pin without functions matches too", c.name, got, c.want)
		}
	}
}
