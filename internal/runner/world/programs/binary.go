package programs

import (
	"fmt"
	"os"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/env"
	"github.com/hmdsefi/faultline/internal/runner/unit"
	"github.com/hmdsefi/faultline/simgo"
	"github.com/hmdsefi/faultline/simgo/debugger"
	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// Continue continues a test in a binary that can run programs, or skips it. See faultline.ContinueSimulated.
func Continue(t *testing.T) {
	t.Helper()
	RefuseNesting()
	refuseDebugger(t)
	if why := WhyUnavailable(runtime.GOOS, runtime.GOARCH); why != "" && !testbinary.UsesLauncher() {
		Skip(t, why)
	}
	if !simgo.Available() {
		if err := testbinary.Unsupported(); err != nil {
			Skip(t, err.Error())
		}
	}
	testbinary.Continue(t, simgo.Available())
}

// RefuseNesting panics in a simulated program, which cannot start a simulation.
func RefuseNesting() {
	if simgo.Current() != nil {
		panic(unit.RefusalPrefix + protocol.OwnSimulation)
	}
}

// refuseDebugger ends a test that would continue in another binary, which the debugger does not see.
func refuseDebugger(t *testing.T) {
	t.Helper()
	if !simgo.Available() && debugger.Attached() {
		t.Fatal(`faultline: this test runs ordinary Go programs in a second binary, where this debugger's breakpoints would never be hit.
Run the test without a debugger, then debug the artifact that it prints:
	faultline debug DIR                 # in the terminal
	faultline debug --listen 2345 DIR   # for an IDE to attach to
With FAULTLINE_TRACE=full, a seed that passes leaves an artifact too.`)
	}
}

// Skip skips a test whose programs cannot run here, unless that must not go unnoticed.
// The first line of why says what to do.
func Skip(t *testing.T, why string) {
	t.Helper()
	if slices.ContainsFunc([]string{"SEED", "SCHEDULE", "REPLAY"}, func(name string) bool { return os.Getenv(env.Prefix+name) != "" }) {
		t.Fatal("faultline: nothing was replayed: " + why)
	}
	switch setting := os.Getenv(env.Prefix + "PROGRAMS"); {
	case setting == env.ProgramsRequired:
		t.Fatal("faultline: " + why)
	case setting == "" && runtime.GOOS == "linux" && signOfCI() != "":
		t.Fatalf("faultline: %s\nThis is a failure because %s. Set %sPROGRAMS=%s to skip the test.", why, signOfCI(), env.Prefix, env.ProgramsOptional)
	}
	first, _, _ := strings.Cut(why, "\n")
	testbinary.AnnounceSkip(t, first)
	t.Skipf("faultline: %s\nSet %sPROGRAMS=%s to make this a failure.", why, env.Prefix, env.ProgramsRequired)
}

// ciVariables are set in jobs of CI services. Azure Pipelines, older Jenkins, TeamCity, CodeBuild and Bamboo do not set CI.
var ciVariables = []string{"CI", "TF_BUILD", "JENKINS_URL", "TEAMCITY_VERSION", "CODEBUILD_BUILD_ID", "bamboo_buildKey"}

// signOfCI says which variable shows that the test runs in a CI job, where nobody would notice a skip. It returns "" elsewhere.
func signOfCI() string {
	for _, name := range ciVariables {
		value := os.Getenv(name)
		if isOn, err := strconv.ParseBool(value); err == nil && !isOn {
			return ""
		} else if value != "" {
			return name + "=" + value
		}
	}
	return ""
}

// WhyUnavailable says why ordinary Go programs cannot run natively on a system, and what to do. It is
// empty where they can.
func WhyUnavailable(goos, goarch string) string {
	if goos == "linux" && (goarch == "amd64" || goarch == "arm64") {
		return ""
	}
	there := "there, or without " + env.Prefix + "LAUNCHER=off in a container"
	if goos == "linux" {
		there = "with GOARCH=amd64 or GOARCH=arm64, on a machine of this kind"
	}
	return fmt.Sprintf("ordinary Go programs are simulated on Linux only, on amd64 and arm64, and this is %s/%s; run the test %s", goos, goarch, there)
}
