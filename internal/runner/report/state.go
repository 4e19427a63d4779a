package report

import (
	"bytes"
	"cmp"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simdisk"
	"github.com/hmdsefi/faultline/simgo"
)

const (
	maxDiskBytes = 32 << 20 // of file contents in an artifact, for each run
	maxStuck     = 5        // groups of goroutines that a failure prints
)

// stateFiles are the names of the files that hold the state of a run.
type stateFiles struct{ logs, goroutines, disks, requests string }

var (
	wholeState = stateFiles{
		logs:       artifact.LogsFile,
		goroutines: artifact.GoroutinesFile,
		disks:      artifact.DisksFile,
		requests:   artifact.RequestsFile,
	}
	minimalState = stateFiles{
		logs:       artifact.MinimalLogsFile,
		goroutines: artifact.MinimalGoroutinesFile,
		disks:      artifact.MinimalDisksFile,
		requests:   artifact.MinimalRequestsFile,
	}
)

// writeState adds what the programs printed, and where their goroutines and files were at a failure.
func writeState(w *artifact.Writer, x *run.Result, names stateFiles) {
	if x.System == nil {
		return
	}
	// The artifact is of use without these files, so a full disk only leaves them out.
	if len(x.System.Evidence.Logs) > 0 {
		_ = w.View(names.logs, artifact.EncodeLogs(x.System.Evidence.Logs))
	}
	if list := exchangesOf(x); len(list) > 0 {
		_ = w.View(names.requests, artifact.EncodeExchanges(list))
	}
	if len(x.System.Evidence.Stacks) > 0 {
		var b bytes.Buffer
		for _, g := range x.System.Evidence.Stacks {
			b.WriteString(artifact.Visible(g.Summary) + "\n" + g.Stack + "\n")
		}
		_ = w.View(names.goroutines, b.Bytes())
	}
	if x.Failure == nil || x.System.Evidence.Disks == nil {
		return
	}
	if files := diskFiles(x.System.Evidence.Disks); len(files) > 0 {
		_ = w.View(names.disks, artifact.EncodeDisks(files))
	}
}

// diskFiles returns the files of all nodes. If there is too much content, the largest files lose theirs.
func diskFiles(disks *simdisk.Disks) []artifact.DiskFile {
	type file struct {
		simdisk.Content
		node string
	}
	var all []file
	for _, v := range disks.Volumes() {
		for _, c := range v.Contents() {
			all = append(all, file{c, v.Node().Name()})
		}
	}
	slices.SortStableFunc(all, func(a, b file) int { return cmp.Compare(a.Size, b.Size) })
	var files []artifact.DiskFile
	room := int64(maxDiskBytes)
	for _, f := range all {
		data, fits := f.Bytes(room)
		data = bytes.TrimRight(data, "\x00")
		room -= int64(len(data))
		files = append(files, artifact.DiskFile{Node: f.node, Path: f.Path, Size: f.Size, Data: data, Omitted: !fits})
	}
	slices.SortFunc(files, func(a, b artifact.DiskFile) int {
		return cmp.Or(cmp.Compare(a.Node, b.Node), cmp.Compare(a.Path, b.Path))
	})
	return files
}

// writeStuck lists the goroutines that may keep a system from making progress.
func writeStuck(b *strings.Builder, x *run.Result, f *kernel.Failure) {
	if _, waits := failure.SplitWaits(f); len(waits) > 0 {
		b.WriteString("\nwhere goroutines wait:\n")
		WriteIndented(b, strings.Join(waits, "\n"))
	}
	if x.System == nil || !failure.IsOverdue(f) && f.Kind != failure.KindStartup {
		return
	}
	stuck := slices.DeleteFunc(slices.Clone(x.System.Evidence.Stacks), func(g simgo.StackGroup) bool { return !g.Stuck })
	for i, g := range stuck[:min(len(stuck), maxStuck)] {
		if i == 0 {
			b.WriteString("\ngoroutines that may be stuck:\n")
		}
		b.WriteString("  " + artifact.Visible(g.Summary) + "\n")
	}
}
