package main

import (
	"os"
	"os/exec"
	"regexp"
	"testing"
)

// history makes a repository with the first two releases of this service, from the files in $SOURCE.
// Release 1 writes the column contact. Release 2 adds the column mail, and writes that.
const history = `
release() { git add . && git -c user.name=test -c user.email=test@example.com commit -qm $1 && git tag $1; }
clone=$(cd "$SOURCE/../../../.." && pwd)
git init -q
sed -e 's#^module .*#module example.com/domains#' -e '/faultline/d' "$SOURCE/../go.mod" > go.mod
cp "$SOURCE/../go.sum" "$SOURCE"/*.go .
rm *_test.go
mkdir migrations

cp "$SOURCE"/migrations/[12]_* migrations
sed 's/"mail = /"contact = /' "$SOURCE/registrar.go" > registrar.go
release v1.0.0

cp "$SOURCE"/migrations/3_* migrations
cp "$SOURCE/registrar.go" .
release v2.0.0

sed "s#\./#$clone/#" "$clone/go.work" > go.work
echo 'use .' >> go.work
cp "$SOURCE/testdata/rolling_test.go.txt" rolling_test.go
echo 'package main' > unreleased.go
`

// A rename takes two deploys: the first expands the schema, and the second contracts it.
func TestExpandAndContract(t *testing.T) {
	if os.Getenv("END_TO_END") == "" {
		t.Skip("builds three releases in another module; END_TO_END=1 runs it")
	}
	source, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	run := func(script string) ([]byte, error) {
		cmd := exec.Command("sh", "-ec", script)
		cmd.Dir = dir
		cmd.Env = append(cmd.Environ(), "SOURCE="+source, "FAULTLINE_ARTIFACTS="+t.TempDir(),
			"FAULTLINE_PARALLEL=1", "FAULTLINE_SHRINK=off", "FAULTLINE_BUDGET=10s")
		return cmd.CombinedOutput()
	}
	if out, err := run(history); err != nil {
		t.Fatalf("cannot make the repository: %v\n%s", err, out)
	}
	const contract, test = `cp "$SOURCE"/migrations/4_* migrations; `, "go test -count=1 -vet=off -v -run "
	const passes = `\stried: .*, 3 rolling upgrades`
	for _, c := range []struct{ name, script, want string }{
		{"expand", test + "Release1", passes},
		{"contract", contract + test + "Release2", passes},
		{
			"contract too early", contract + "! " + test + "Release1",
			`fails on the old release .*column "contact" .*does not exist(?s:.*): 1 finding in`,
		},
	} {
		out, err := run(c.script)
		if t.Logf("%s:\n%s", c.name, out); err != nil || !regexp.MustCompile(c.want).Match(out) {
			t.Errorf("%s: got the error %v, want none and an output that matches %q", c.name, err, c.want)
		}
	}
}
