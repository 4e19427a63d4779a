package suite

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"testing"

	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/testoutput"
	"github.com/hmdsefi/faultline/simgo/testbinary"
)

// Starting a process costs more than searching a small test, so a process carries out one search after another. That
// is sound as long as all runs are fully simulated, because each run begins with fresh package variables. A search that
// fails begins again in a new process, because its replay will have a new process too.

// mostSearches limits the searches of one process, and with them the memory that the race detector keeps.
const mostSearches = 200

// searchProcess is a process that carries out searches. The other end is in serve.go.
type searchProcess struct {
	file     string               // holds the current search, which can be too long for a variable
	next     *os.File             // its standard input; each byte asks it to read that file
	lines    chan testoutput.Line // of its output; is closed when it has ended
	err      error                // with which it has ended
	searches int
}

// attempt is what a process has said about a search.
type attempt struct {
	result   protocol.SearchResult
	output   string
	failures map[finding.Excuse]protocol.Failure // has the details of findings
}

// attempt carries out a search once. It calls tell for each failure as soon as that is known.
func (c *coordinator) attempt(search protocol.Search, tell func(protocol.Failure)) *attempt {
	unconfirmed := ""
	select {
	case p := <-c.idle:
		a := p.carryOut(search, func(f protocol.Failure) { unconfirmed = f.Text })
		c.release(p, &a.result)
		if a.result.Status != protocol.Failed {
			return a
		}
		unconfirmed = cmp.Or(unconfirmed, a.output)
	default:
	}
	p := c.startProcess(search.Test)
	a := p.carryOut(search, tell)
	if unconfirmed != "" && a.result.Status != protocol.Failed && len(a.result.Findings) == 0 {
		a.result.Warnings = append(a.result.Warnings, "a failure has come up after other tests, and not again in a new process: "+unconfirmed)
		a.result.Schedules = nil // some schedule has failed
	}
	c.release(p, &a.result)
	return a
}

// release keeps a process for the next search, unless its last search may have left something behind.
func (c *coordinator) release(p *searchProcess, last *protocol.SearchResult) {
	isClean := last.Status != protocol.Failed && last.NotSimulated+last.Touched == "" && len(last.Warnings) == 0
	profilesEachTest := flagValue("memprofile")+flagValue("blockprofile")+flagValue("mutexprofile")+flagValue("trace") != ""
	if isClean && !profilesEachTest && p.searches < mostSearches {
		select {
		case c.idle <- p:
			return
		default:
		}
	}
	p.stop()
}

// stopIdle ends the processes that wait for a search. They write their coverage and their profiles then.
func (c *coordinator) stopIdle() {
	for len(c.idle) > 0 {
		(<-c.idle).stop()
	}
}

// startProcess starts a process. If that fails, its first search has the error.
func (c *coordinator) startProcess(name string) *searchProcess {
	p := &searchProcess{file: c.newFile(protocol.SearchFile), lines: make(chan testoutput.Line)}
	var input *os.File
	if input, p.next, p.err = os.Pipe(); p.err != nil {
		close(p.lines)
		return p
	}
	out := &testoutput.Reader{Marked: testing.Verbose(), Take: func(l testoutput.Line) { p.lines <- l }}
	process := c.rerun(name, "skip=", "failfast=false", fmt.Sprint("cpu=", c.processorsPerSearch()))
	process.Env = append(slices.Clip(c.env), protocol.SearchVariable+"="+p.file)
	process.Stdin, process.Output, process.Child = input, out, true
	go func() {
		defer close(p.lines)
		p.err = errors.Join(process.Run(c.t), input.Close())
		out.Flush()
	}()
	return p
}

// processorsPerSearch returns GOMAXPROCS for a search. If the tests leave no processor over for workers, further threads
// would only wait for each other in the garbage collector.
func (c *coordinator) processorsPerSearch() int {
	if processors := runtime.GOMAXPROCS(0); processors > len(c.simulated) {
		return processors
	}
	return 1
}

// rerun describes another process of this binary, which leaves its inputs and its CPU profile for the command.
func (c *coordinator) rerun(name string, flags ...string) testbinary.Rerun {
	if flagValue("cpuprofile") != "" {
		flags = append(flags, "cpuprofile="+c.newFile(protocol.ProfileFile))
	}
	inputs := c.newFile(protocol.InputsFile)
	exitIf(c.record(protocol.Report{Inputs: filepath.Base(inputs)}))
	return testbinary.Rerun{Name: name, Flags: flags, Inputs: inputs}
}

// newFile creates an empty file beside the reports, and returns its path.
func (c *coordinator) newFile(pattern string) string {
	file, err := os.CreateTemp(filepath.Dir(c.suite.Reports), pattern)
	exitIf(err)
	exitIf(file.Close())
	return file.Name()
}

func (p *searchProcess) carryOut(search protocol.Search, tell func(protocol.Failure)) *attempt {
	search.Reused = p.searches > 0
	p.searches++
	request, _ := json.Marshal(search) // it has only plain values
	exitIf(os.Remove(p.file))          // ext4 flushes a file that is truncated and written again
	exitIf(os.WriteFile(p.file, request, 0o600))
	_, _ = p.next.WriteString("\n") // if the process has ended, there is no result

	a := &attempt{failures: map[finding.Excuse]protocol.Failure{}}
	var text searchText
	for line := range p.lines {
		var f protocol.Failure
		switch body := []byte(line.Message.Body); {
		case line.Message.Kind == protocol.Found && json.Unmarshal(body, &f) == nil:
			a.failures[f.Excuse()] = f
			tell(f)
		case line.Message.Kind == protocol.Searched && json.Unmarshal(body, &a.result) == nil:
			a.output = text.String()
			return a
		}
		text.take(line)
	}
	a.result.Status = protocol.Failed
	a.output = fmt.Sprintf("%sfaultline: the process that searched this test has ended without a result: %v\n",
		text.String(), cmp.Or(p.err, errors.New("exit status 0")))
	return a
}

// stop ends a process, and waits for it.
func (p *searchProcess) stop() {
	_ = p.next.Close() // nothing is buffered
	for range p.lines {
	}
}
