package failcalls

import (
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"slices"
	"testing"
)

func TestFailingFunctions(t *testing.T) {
	file, err := parser.ParseFile(token.NewFileSet(), "", `package p
func TestDirect(t *testing.T) { faultline.Run(t, o, func(w *faultline.World) { go func() { w.Fail("a", "b") }() }) }
func TestThroughHelper(t *testing.T) { faultline.Run(t, o, system) }
func TestAssert(t *testing.T) { faultline.Run(t, o, func(w *faultline.World) { assert.Fail(t, "b") }) }
func TestNothing(t *testing.T) { faultline.Run(t, o, func(w *faultline.World) {}) }
func system(world *faultline.World) { world.Fail("a", "b") }`, 0)
	if err != nil {
		t.Fatal(err)
	}
	got := slices.Sorted(maps.Keys(failingFunctions([]*ast.File{file})))
	if want := []string{"TestDirect", "TestThroughHelper", "system"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
