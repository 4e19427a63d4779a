package existing

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hmdsefi/faultline/internal/accepted"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// The result of a package that has passed is reused by the rules of go test: the binary and the flags must be the same, and
// so must the files and the variables that the tests have read. The go command cannot do that itself, because it keeps
// only the output, and the summary needs the reports. Any error only means that a package runs.

var (
	// cacheableFlags are the flags besides buildFlags that have no effect outside of the result.
	cacheableFlags = strings.Fields("v json short failfast fullpath run skip parallel p vet buildvcs modcacherw cover covermode")
	// cacheableSettings are such FAULTLINE_ variables.
	cacheableSettings = strings.Fields(`SEEDS BUDGET PREEMPTIONS MAX_DELAY BASE_SEED SEED_LIST FROM SHARD KEEP_GOING
		CHECK_DETERMINISM ARTIFACTS SHRINK PARALLEL CACHE PROGRAMS TIMEOUT`)
	// implicitVariable matches the variables that the linker, the runtime and faultline read without listing them.
	implicitVariable = regexp.MustCompile(`^(GO[A-Z0-9]+|CGO_\w+|FAULTLINE_\w+|SIMGO_\w+|LD_\w+|CC|TZ|ZONEINFO)=`)
)

// isCacheable reports whether the results of a request may be reused.
func (r *Request) isCacheable() bool {
	if !r.namesPackages || r.Count > 0 || r.Accept || len(r.Args) > 0 || testbinary.UsesLauncher() {
		return false
	}
	for _, flag := range r.Flags {
		name, _, _ := splitFlag(flag)
		if known, _ := lookUp(slices.Concat(buildFlags, cacheableFlags), name); !known {
			return false
		}
	}
	for _, entry := range os.Environ() {
		name, value, _ := strings.Cut(entry, "=")
		if setting, ok := strings.CutPrefix(name, "FAULTLINE_"); ok && value != "" && !slices.Contains(cacheableSettings, setting) {
			return false
		}
	}
	return true
}

// resultCache keeps the results of the packages of one request.
type resultCache struct {
	binary *Binary
	began  time.Time
	files  map[string]string // of the cache, by package; a package without a file is not cached

	current func() *resultCache // of the code as it is after the run
}

// cachedResult is the content of such a file.
type cachedResult struct {
	Inputs  []testbinary.Input
	State   string // a digest of those inputs
	Output  string
	Reports []protocol.Report
}

// openCache compiles the packages of a request, which tells whether they have changed.
func openCache(ctx context.Context, r *Request, b *Binary, log io.Writer) *resultCache {
	c := &resultCache{binary: b, began: time.Now(), files: map[string]string{}}
	c.current = sync.OnceValue(func() *resultCache { return openCache(context.WithoutCancel(ctx), r, b, nil) })
	if !r.isCacheable() {
		return c
	}
	settings, err := goJSON[struct{ GOCACHE, GOFLAGS string }](ctx, "env", "-json", "GOCACHE", "GOFLAGS")
	if err != nil {
		return c
	}
	cleaned, _ := os.ReadFile(filepath.Join(settings[0].GOCACHE, "testexpire.txt")) // go clean -testcache writes it
	variables := slices.DeleteFunc(os.Environ(), func(entry string) bool { return !implicitVariable.MatchString(entry) })
	slices.Sort(variables)
	request := *r
	request.Packages, request.Since = nil, ""                            // a result with an old failure is not kept
	key, _ := json.Marshal([]any{request, settings, cleaned, variables}) // it has only plain values

	ids, _ := testbinary.BuildIDs(ctx, testbinary.Options{Packages: r.Packages, Flags: b.Flags, Env: []string{"GOWORK=" + b.Work}, Log: log})
	for _, p := range b.packages {
		if id := ids[p.ImportPath]; id != "" {
			c.files[p.ImportPath], _ = testbinary.CachePath("results", fmt.Sprintln(p.Dir, p.IgnoredGoFiles, id, string(key)))
		}
	}
	return c
}

// reuse prints the output of the packages whose results still hold. It returns their reports, and the other packages.
func (c *resultCache) reuse(out io.Writer) (reports []protocol.Report, others []string) {
	for _, p := range c.binary.packages {
		result := c.load(p)
		if result == nil {
			others = append(others, p.ImportPath)
			continue
		}
		_, _ = io.WriteString(out, result.Output) // the summary reports a broken pipe
		reports = append(reports, result.Reports...)
	}
	return reports, others
}

// load returns the result of a package, or nil if the package must run.
func (c *resultCache) load(p testPackage) *cachedResult {
	var result cachedResult
	data, err := os.ReadFile(c.files[p.ImportPath])
	if err != nil || json.Unmarshal(data, &result) != nil {
		return nil
	}
	if state, ok := stateOf(result.Inputs); !ok || state != result.State {
		return nil
	}
	return &result
}

// store keeps the result of a package that has run, if it has passed.
func (c *resultCache) store(p *packageRun, out packageOutput) {
	file := c.files[p.ImportPath]
	hasOldFailure := slices.ContainsFunc(p.outcomes, func(o protocol.Outcome) bool { return len(o.Old) > 0 })
	if file == "" || !out.passed || len(p.inputs) == 0 || hasOldFailure {
		return
	}
	inputs, err := c.inputsOf(p)
	state, ok := stateOf(inputs)
	if err != nil || !ok || changedSince(inputs, p.Module.Dir, c.began) || c.current().files[p.ImportPath] != file { // an edit during the run
		return
	}
	result := cachedResult{Inputs: inputs, State: state, Output: markCached(out.lines, p.ImportPath)}
	result.Reports = append(result.Reports, protocol.Report{Package: p.ImportPath, Listing: p.listing})
	for _, o := range p.outcomes {
		result.Reports = append(result.Reports, protocol.Report{Package: p.ImportPath, Outcome: &o})
	}
	data, _ := json.Marshal(result)     // it has only plain values
	_ = os.WriteFile(file, data, 0o600) // a part of it is no valid JSON
}

// inputsOf returns what the processes of a package have read.
func (c *resultCache) inputsOf(p *packageRun) ([]testbinary.Input, error) {
	inputs := []testbinary.Input{
		{Op: testbinary.OpenFile, Name: filepath.Join(p.Module.Dir, accepted.FileName)},
	}
	for _, name := range p.IgnoredGoFiles { // they decide whether a test was renamed
		inputs = append(inputs, testbinary.Input{Op: testbinary.OpenFile, Name: filepath.Join(p.Dir, name)})
	}
	for _, name := range p.inputs {
		list, err := testbinary.ReadInputs(c.binary.file(name))
		if err != nil {
			return nil, err
		}
		inputs = append(inputs, list...)
	}
	seen := map[testbinary.Input]bool{}
	inputs = slices.DeleteFunc(inputs, func(in testbinary.Input) bool {
		isRepeat := seen[in]
		seen[in] = true
		return isRepeat || isVolatile(in, p.Module.Dir, c.binary.file(""))
	})
	return append(inputs, entriesOf(inputs, p.Module.Dir)...), nil
}

// markCached returns the output of a package with "(cached)" in place of its time, in text or in JSON.
func markCached(lines []string, pkg string) string {
	const tab = `(?:\t|\\t)`
	took := regexp.MustCompile(`(` + passResult + tab + regexp.QuoteMeta(pkg) + tab + `)[0-9.]+s`)
	return took.ReplaceAllString(strings.Join(lines, ""), "${1}(cached)")
}
