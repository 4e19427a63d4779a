package main

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/docs/examples/scenarios/internal/findings"
)

func TestAcceptedFindingHidesNoOther(t *testing.T) {
	const (
		test   = "github.com/hmdsefi/faultline/docs/examples/scenarios/tickets TestProfile | run | TestProfile | "
		race   = `trigger: race | promise "are serial" | `
		verify = race + `steps "POST /verify" | fields "dark in GET /" "public in GET /"`
		put    = race + `steps "PUT /dark" | fields "dark in GET /" "public in GET /"` // PUT /public has the same code
	)
	with := func(entries ...string) findings.Result {
		dir := t.TempDir()
		text := test + strings.Join(entries, "\n"+test)
		file := filepath.Join(dir, "faultline.accepted")
		if err := errors.Join(os.CopyFS(dir, os.DirFS(".")), os.WriteFile(file, []byte(text), 0o600)); err != nil {
			t.Fatal(err)
		}
		return findings.RunIn(t, dir, "TestProfile", "BUG=1", "FAULTLINE_SITES=all")
	}
	with(verify, put+` "verified in GET /"`).Expect(t, false, `runs had accepted failures`)
	with(verify, put).Expect(t, true, `finding 1.*verified wrong in GET /`)
	with(put+` "verified in GET /"`).Expect(t, true, `finding 1.*POST /verify`)
}
