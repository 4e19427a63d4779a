package findings

import (
	"bytes"
	"cmp"
	"fmt"
	"iter"
	"math"
	"path"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/runner/failure"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/variant"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
	"github.com/hmdsefi/faultline/simdisk"
)

// Unsynced is the file whose lost changes have caused a failure.
type Unsynced struct {
	Node, Path string
	IsName     bool   // a change of its directory was lost
	Database   string // the SQLite database that the file is or belongs to; may be empty
	Line       string // that has last changed the file; may be empty
}

// file returns what identifies the file in all runs.
func (u Unsynced) file() finding.File {
	on := " on " + withoutNumbers(u.Node)
	if u.Database != "" {
		return finding.File{Name: withoutIDs(u.Database) + on}
	}
	return finding.File{Name: withoutValues(u.Path) + on, IsName: u.IsName}
}

// loss is an operation that a power loss has not kept.
type loss struct {
	Unsynced
	isTorn bool
	keep   kernel.Choice
}

func lossesOf(x *run.Result) (losses []loss) {
	if x.System == nil || x.System.Evidence.Disks == nil {
		return nil
	}
	for _, v := range x.System.Evidence.Disks.Volumes() {
		databases := map[string]string{}
		for _, l := range v.Losses() {
			if _, isKnown := databases[l.Path]; !isKnown {
				databases[l.Path] = databaseOf(v, l.Path)
			}
			file := Unsynced{Node: v.Node().Name(), Path: l.Path, IsName: l.IsName, Database: databases[l.Path]}
			losses = append(losses, loss{file, l.IsTorn, l.Keep})
		}
	}
	return losses
}

// databaseOf returns the SQLite database that a file is or belongs to, or "".
func databaseOf(v *simdisk.Volume, name string) string {
	const header = "SQLite format 3\x00"
	for _, suffix := range []string{"-journal", "-wal", "-shm"} {
		name = strings.TrimSuffix(name, suffix)
	}
	for _, file := range v.Contents() {
		if file.Path != name {
			continue
		}
		if data, _ := file.Bytes(math.MaxInt32); bytes.HasPrefix(data, []byte(header)) {
			return name
		}
	}
	return ""
}

// keeping returns a schedule in which power losses keep some operations.
func keeping(s *fault.Schedule, losses []loss) *fault.Schedule {
	isKept := map[kernel.Choice]bool{}
	kept := *s
	kept.Choices = nil
	for _, l := range losses {
		isKept[l.keep.Identity()] = true
		kept.Choices = append(kept.Choices, l.keep)
	}
	for _, c := range s.Choices {
		if !isKept[c.Identity()] {
			kept.Choices = append(kept.Choices, c)
		}
	}
	return &kept
}

// findUnsynced lets the power losses of a recorded run spare one file after another, until the failure ends or changes.
// If it remains although nothing is lost, a kill is enough. It reports whether the last replay has passed.
func (f *inquiry) findUnsynced(try variant.Try, full *run.Result) (passes bool) {
	original := upTo(full.System.Schedule(), finding.PowerLoss)
	schedule, isKept := original, map[kernel.Choice]bool{}
	var names []loss // that are kept so far; a file can depend on them
	for x := full; ; {
		left := slices.DeleteFunc(lossesOf(x), func(l loss) bool { return isKept[l.keep] })
		if len(left) == 0 {
			if !slices.ContainsFunc(original.Faults, damagesDisk) {
				f.Cause.Trigger = finding.Kill
			}
			return false
		}
		file := left[0].file()
		ofFile := slices.DeleteFunc(left, func(l loss) bool { return l.file() != file })
		schedule = keeping(schedule, ofFile)
		if x = try(f.Replaying(schedule, kernel.LevelFull)); x.System == nil { // a hang says nothing of the file
			return false
		}
		if !failure.Same(x.Failure, full.Failure) {
			f.blame(ofFile, full)
			if x.Failure != nil || len(names) < len(isKept) { // or else that replay is the run behind the file
				f.behind = keeping(original, slices.Concat(names, ofFile))
			}
			return x.Failure == nil
		}
		for _, l := range ofFile {
			if isKept[l.keep] = true; l.IsName || l.Database != "" {
				names = append(names, l)
			}
		}
	}
}

func damagesDisk(f fault.Fault) bool {
	info, _ := f.Kind.Info()
	return info.Effects&(fault.DamagesFiles|fault.EmptiesDisk|fault.ExchangesDisks) != 0
}

// blame makes the losses of one file the cause.
func (f *inquiry) blame(losses []loss, full *run.Result) {
	u := losses[len(losses)-1].Unsynced
	f.Unsynced, f.Cause.Unsynced, f.Cause.Code = &u, []finding.File{u.file()}, nil
	if u.Database == "" {
		u.Line = lastChange(full.Sim().Records(), u)
	}
	f.Advice = u.advice()
	if u.Line != "" { // one line can write many files
		f.Cause.Code = []string{u.Line + " " + withoutValues(path.Dir(u.Path))}
	}
	// SQLite discards a torn journal, but relies on the pages of the database itself.
	damages := func(l loss) bool { return l.Path == l.Database && !l.IsName || l.Database == "" && l.isTorn }
	if !f.Cause.IsLost && slices.ContainsFunc(losses, damages) {
		f.Cause.Outage = cmp.Or(f.Cause.Outage, finding.Corrupt)
	}
}

// hasSynced reports whether the program of a node has synced any file or directory in a recorded run.
func hasSynced(full *run.Result, node string) bool {
	for r := range full.Sim().Records() {
		if _, isOfProgram := fact.By.Of(&r); isOfProgram && r.Node == node && strings.HasPrefix(r.Kind, "disk/sync") {
			return true
		}
	}
	return false
}

// lastChange returns the line that has last changed a file before its node lost changes of it.
func lastChange(records iter.Seq[kernel.Record], u Unsynced) string {
	lines := map[string]string{} // by the name of the file
	for r := range records {
		if r.Node != u.Node || !strings.HasPrefix(r.Kind, "disk/") {
			continue
		}
		text := func(key string) string {
			a, _ := r.Get(key)
			return a.Text
		}
		_, isCreated := r.Get("created")
		switch op, name := strings.TrimPrefix(r.Kind, "disk/"), cmp.Or(text("to"), text("file")); {
		case op == "fate" && name == u.Path && text("outcome") != "kept":
			return lines[u.Path]
		case op == "rename" && !u.IsName:
			lines[name] = lines[text("file")]
		case u.IsName && (isCreated || slices.Contains([]string{"rename", "remove", "mkdir", "link", "symlink"}, op)),
			!u.IsName && slices.Contains([]string{"write", "append", "truncate"}, op):
			caller, _ := fact.From.Of(&r)
			lines[name] = cmp.Or(append(caller.Lines, text("by"))...)
		}
	}
	return lines[u.Path]
}

// Subject names what was not synced: the file, or its directory.
func (u Unsynced) Subject() string {
	if u.IsName {
		return "the directory of " + u.Path
	}
	return u.Path
}

// advice says what was not synced, and how to change that.
func (u Unsynced) advice() string {
	if u.Database == "" {
		return fmt.Sprintf("%s was not synced after %s", u.Subject(), cmp.Or(u.Line, "its change"))
	}
	level := "EXTRA"
	if strings.HasSuffix(u.Path, "-wal") {
		level = "FULL"
	}
	return fmt.Sprintf("SQLite has not synced a change of %s, as its setting allows\n"+
		"set PRAGMA synchronous=%s on each connection to %s, or accept this finding", u.Path, level, u.Database)
}
