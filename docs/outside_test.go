package docs

import (
	"crypto/rand"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"
)

// checkoutDir returns the absolute path of this checkout.
func checkoutDir(t *testing.T) string {
	t.Helper()
	dir, err := filepath.Abs(root(t))
	if err != nil {
		t.Fatal(err)
	}
	return dir
}

// usersDir returns an empty folder for a user's modules, with a space in its name. All tests of a process get the same
// path, because the go command compiles a copy of the library again for each path.
func usersDir(t *testing.T) string {
	t.Helper()
	temp, err := filepath.EvalSymlinks(os.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	dir := filepath.Join(temp, usersDirName)
	if err := os.Mkdir(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	return dir
}

var usersDirName = "my services " + rand.Text()

// commandsWith returns the block of commands in README.md that has a text.
func commandsWith(t *testing.T, text string) string {
	t.Helper()
	for _, s := range steps(read(t, "README.md")) {
		if s.lang == "sh" && strings.Contains(s.text, text) {
			return s.text
		}
	}
	t.Fatal("README.md has no commands with " + text)
	return ""
}

// outsideAClone returns the commands of README.md for a module of a user that takes
// faultline from a clone. They clone this checkout.
func outsideAClone(t *testing.T) string {
	t.Helper()
	return "URL='" + checkoutDir(t) + "'\n" + commandsWith(t, "git clone")
}

// Until scripts/release has run, the address in the import paths has other code.
func TestNoPageNeedsARelease(t *testing.T) {
	if !strings.Contains(read(t, filepath.Join(root(t), "README.md")), "<!-- unreleased") {
		t.Skip("there is a release")
	}
	path := regexp.QuoteMeta("github.com/hmdsefi/faultline")
	needsRelease := regexp.MustCompile(path + `\S*@|(https://(pkg.go.dev/)?|go get )` + path)
	for _, page := range everyPage(t) {
		if found := needsRelease.FindString(read(t, page)); found != "" && filepath.Base(page) != "comparison.md" {
			t.Errorf("%s has %s; see \"A release\" in HACKING.md", page, found)
		}
	}
}

// TestOutsideAClone takes a module of a user, in a path with a space, from faultline init to a
// passing test. It follows README.md, and then takes the library from a git URL. With -released it
// takes everything from the proxy of the environment.
func TestOutsideAClone(t *testing.T) {
	if os.Getenv("END_TO_END") == "" && !*released {
		t.Skip("END_TO_END=1 clones this repository and builds the command")
	}
	const check = "\ngo vet -C simtest\nFAULTLINE_SEEDS=5 FAULTLINE_PROGRAMS=required go test -C simtest -count=1\n"
	commands := outsideAClone(t) + check + `rm -r third_party simtest
faultline init --from "file://$(dirname "$PWD")/faultline"
mkdir ../byhand && cd ../byhand && go mod init example.com/byhand
echo 'package byhand; import _ "github.com/hmdsefi/faultline/simdisk"' >byhand.go
` + commandsWith(t, "go mod edit") + `go list -deps . && cd ../cards
rm -rf ../faultline` + check
	if *released {
		commands = installs + "\nfaultline init\ntest ! -e third_party" + check
	}
	dir := filepath.Join(usersDir(t), "cards") // as in the tutorial
	err := os.CopyFS(dir, fstest.MapFS{
		"go.mod": {Data: []byte("module example.com/shop\n\ngo 1.27.0\n")},
		"cmd/api/main.go": {Data: []byte(`package main

import "net/http"

func main() { panic(http.ListenAndServe(":9090", nil)) }
`)},
	})
	if err != nil {
		t.Fatal(err)
	}
	bin := t.TempDir()
	cmd := exec.Command("sh", "-ec", commands+"go list -C simtest -m all")
	cmd.Dir = dir
	cmd.Env = append(os.Environ(), "GOWORK=", "GOBIN="+bin, "PATH="+bin+string(filepath.ListSeparator)+os.Getenv("PATH"))
	out, err := cmd.CombinedOutput()
	if err != nil || !strings.Contains(string(out), "ok  \texample.com/shop/simtest") || strings.Contains(string(out), "\ngoogle.golang.org/grpc") {
		t.Errorf("%v\n%s\n%s", err, commands, out)
	}
}
