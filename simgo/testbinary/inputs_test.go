package testbinary

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestReadInputsReturnsEachInputOnce(t *testing.T) {
	file := filepath.Join(t.TempDir(), "inputs")
	if err := os.WriteFile(file, []byte(strings.Repeat("getenv B\x00getenv A\x00missing A\x00", 3)), 0o600); err != nil {
		t.Fatal(err)
	}
	got, err := ReadInputs(file)
	if want := []Input{{GetVariable, "B"}, {GetVariable, "A"}, {MissVariable, "A"}}; err != nil || !slices.Equal(got, want) {
		t.Errorf("got %v and the error %v; want %v", got, err, want)
	}
}
