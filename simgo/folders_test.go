package simgo

import (
	"maps"
	"testing"
)

func TestDistinctFolders(t *testing.T) {
	got := distinctFolders([]string{"/m/main.go", "/m/api/user.go", "/m/a/db/user.go", "/m/b/db/user.go"})
	want := map[string]string{"/m/api/user.go": "api", "/m/a/db/user.go": "a/db", "/m/b/db/user.go": "b/db"}
	if !maps.Equal(got, want) {
		t.Errorf("the folders are %v, want %v", got, want)
	}
}
