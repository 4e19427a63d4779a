package artifact

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"iter"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/kernel"
)

// Writer writes one artifact directory. Its files appear atomically at [Writer.Commit], or not at
// all. Errors are sticky, so it is enough to check Commit's error.
type Writer struct {
	root   *os.Root
	path   string // of root, for messages
	key    Key
	dir    string   // of the artifact, below root
	tmp    string   // written aside, below root
	made   []string // directories that were not there before
	report *Report
	files  []File
	views  []string // those of files that can be done without, in their order
	short  bool     // a view had to be left out
	large  []string // traces and histories among files, in their order
	err    error
	done   bool
	before func(step string) error // called before each step; tests make it fail
}

// Create starts an artifact of a run below the directory root, which is made
// if it does not exist. Symbolic links below root are refused, and so is a
// place that holds something else than an artifact of the same run.
func Create(root string, key Key) (*Writer, error) {
	return create(root, key, func(string) error { return nil })
}

func create(path string, key Key, before func(string) error) (*Writer, error) {
	w := &Writer{path: path, key: key, dir: key.Dir(), before: before}
	if err := w.open(); err != nil {
		w.Abort()
		return nil, fmt.Errorf("artifact: %w", err)
	}
	return w, nil
}

func (w *Writer) open() error {
	if w.path == "" {
		return errors.New("the root directory has no name; say where artifacts belong")
	}
	if err := w.step("root"); err != nil {
		return err
	}
	if err := MakeRoot(w.path); err != nil {
		return fmt.Errorf("cannot make the root directory: %w; choose one that can be written", err)
	}
	root, err := os.OpenRoot(w.path)
	if err != nil {
		return err
	}
	w.root = root
	parent := filepath.Dir(w.dir)
	for _, dir := range []string{filepath.Dir(parent), parent} {
		if err := w.mkdir(dir); err != nil {
			return err
		}
	}
	_ = Recover(w.root, parent, time.Time{}) // what cannot be put right does not hinder this one
	if _, err := w.present(); err != nil {
		return err
	}
	if err := w.aside(parent); err != nil {
		return err
	}
	if info, err := w.root.Lstat(w.tmp); err == nil { // by the clock of the disk
		_ = Recover(w.root, parent, info.ModTime())
	}
	return nil
}

func (w *Writer) step(name string) error { return w.before(name) }

// mkdir makes a directory unless it is there, and refuses a link in its place.
func (w *Writer) mkdir(dir string) error {
	if err := w.step("mkdir"); err != nil {
		return err
	}
	switch err := w.root.Mkdir(dir, 0o755); {
	case err == nil:
		w.made = append(w.made, dir)
	case !errors.Is(err, fs.ErrExist):
		return err
	}
	info, err := w.root.Lstat(dir)
	if err == nil && !info.IsDir() {
		err = fmt.Errorf("%s is %s, not a directory; remove it or choose another root", w.abs(dir), kindOf(info))
	}
	return err
}

// aside makes the directory that is written to.
func (w *Writer) aside(parent string) error {
	if err := w.step("aside"); err != nil {
		return err
	}
	for n := range 1000 {
		tmp := filepath.Join(parent, "."+filepath.Base(w.dir)+".tmp"+strconv.Itoa(n))
		if _, err := w.root.Lstat(tmp + ".old"); err == nil {
			continue // another writer is about to replace an artifact
		}
		err := w.root.Mkdir(tmp, 0o755)
		if err == nil {
			w.tmp = tmp
			return nil
		}
		if !errors.Is(err, fs.ErrExist) {
			return err
		}
	}
	return fmt.Errorf("%s is full of unfinished artifacts (.*.tmp*); remove them", w.abs(parent))
}

func (w *Writer) abs(dir string) string { return filepath.Join(w.path, dir) }

// write makes a file of the artifact from what fill writes, which returns how
// many lines that were, if it counts.
func (w *Writer) write(name string, fill func(io.Writer) (lines uint64, err error)) error {
	if err := w.ready(name); err != nil {
		return err
	}
	err := w.put(name, fill)
	for isDiskFull(err) && w.makeRoom() {
		w.remove(name)
		err = w.put(name, fill)
	}
	if err != nil {
		return w.fail(err)
	}
	return nil
}

// writeLarge makes a file as write does, but one that can be made again by a replay: if the
// disk is full it is left out, and the error does not stay.
func (w *Writer) writeLarge(name string, fill func(io.Writer) (lines uint64, err error)) error {
	if err := w.ready(name); err != nil {
		return err
	}
	err := w.put(name, fill)
	switch {
	case isDiskFull(err):
		w.remove(name) // what is there of it takes room
		return fmt.Errorf("artifact: %w", err)
	case err != nil:
		return w.fail(err)
	}
	w.large = append(w.large, name)
	return nil
}

// makeRoom removes the file that is worth least, a view or else a trace or history. It
// returns false if there is none.
func (w *Writer) makeRoom() bool {
	switch {
	case len(w.views) > 0:
		w.remove(w.views[len(w.views)-1])
		w.views = w.views[:len(w.views)-1]
	case len(w.large) > 0:
		w.remove(w.large[0]) // those of the shrunk run come later
		w.large = w.large[1:]
	default:
		return false
	}
	return true
}

func isDiskFull(err error) bool {
	return errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT)
}

// ready refuses a file that is there, and any after an error or the end.
func (w *Writer) ready(name string) error {
	if w.err != nil || w.done {
		return w.fail(nil)
	}
	for _, f := range w.files {
		if strings.EqualFold(f.Name, name) {
			return w.fail(fmt.Errorf("%s is written twice", name))
		}
	}
	return nil
}

// put makes the file. Its error does not stay.
func (w *Writer) put(name string, fill func(io.Writer) (lines uint64, err error)) error {
	if err := w.step("create " + name); err != nil {
		return err
	}
	f, err := w.root.OpenFile(filepath.Join(w.tmp, name), os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
	if err != nil {
		return err
	}
	b := bufio.NewWriterSize(f, 64<<10)
	n, err := fill(b)
	if err == nil {
		err = b.Flush()
	}
	err = errors.Join(err, w.step("write "+name), f.Close())
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	w.files = append(w.files, File{Name: name, Lines: n})
	return nil
}

// fail keeps the first error, and makes one of a call that comes too late.
func (w *Writer) fail(err error) error {
	if w.err == nil && err == nil {
		err = errors.New("the writer was committed or aborted; create another one")
	}
	if w.err == nil {
		w.err = fmt.Errorf("artifact: %w", err)
	}
	return w.err
}

// Report sets report.json and report.txt, which Commit writes. r must not be
// changed until then. Test, Package and Seed must be those of the key.
func (w *Writer) Report(r *Report) error {
	if w.err != nil || w.done {
		return w.fail(nil)
	}
	if field, msg := r.wrong(); msg != "" {
		return w.fail(fmt.Errorf("report: field %s: %s", field, msg))
	}
	if got := (Key{r.Package, r.Test, uint64(r.Seed), r.Variant}); got != w.key {
		return w.fail(fmt.Errorf("the report is of %v, the artifact of %v; they must agree", got, w.key))
	}
	w.report = r
	return nil
}

// Trace writes trace.jsonl. On a full disk, traces and histories are skipped or removed to
// make room for the schedules and reports. A replay can recreate them from those files.
func (w *Writer) Trace(records iter.Seq[kernel.Record]) error { return w.trace(TraceFile, records) }

func (w *Writer) trace(name string, records iter.Seq[kernel.Record]) error {
	return w.writeLarge(name, func(out io.Writer) (n uint64, err error) {
		if _, err := fmt.Fprintf(out, "{\"format\":%q,\"version\":%d}\n", traceFormat, Version); err != nil {
			return 0, err
		}
		var line []byte
		for r := range records {
			line = append(AppendRecord(line[:0], &r), '\n')
			if _, err := out.Write(line); err != nil {
				return 0, err
			}
			n++
		}
		return n, nil
	})
}

// Schedule writes schedule.json.
func (w *Writer) Schedule(s *fault.Schedule) error { return w.schedule(ScheduleFile, s) }

// Minimal writes schedule.min.json, a smaller schedule with the same failure.
func (w *Writer) Minimal(s *fault.Schedule) error { return w.schedule(MinimalFile, s) }

// MinimalRun writes the run of that schedule: report.min.json, trace.min.jsonl and, unless ops
// is nil, history.min.jsonl. [Artifact.Minimal] reads them.
func (w *Writer) MinimalRun(r *Report, records iter.Seq[kernel.Record], ops iter.Seq[*history.Operation]) error {
	data, err := r.Encode()
	if err != nil {
		return w.fail(fmt.Errorf("%s: %w", MinimalReportFile, err))
	}
	err = w.write(MinimalReportFile, bytesOf(data))
	err = errors.Join(err, w.trace(MinimalTraceFile, records))
	if ops != nil {
		err = errors.Join(err, w.history(MinimalHistoryFile, ops))
	}
	return err
}

func (w *Writer) schedule(name string, s *fault.Schedule) error {
	return w.write(name, bytesOf(s.Encode()))
}

// History writes history.jsonl.
func (w *Writer) History(ops iter.Seq[*history.Operation]) error { return w.history(HistoryFile, ops) }

func (w *Writer) history(name string, ops iter.Seq[*history.Operation]) error {
	return w.writeLarge(name, func(out io.Writer) (n uint64, err error) {
		err = history.Write(out, func(yield func(*history.Operation) bool) {
			for op := range ops {
				n++
				if !yield(op) {
					return
				}
			}
		})
		return n, err
	})
}

// View is like [Writer.File] for an optional file that can be derived from the others. If it cannot
// be written, it is left out and the error is not sticky. Commit then also removes other views if
// the report needs their space.
func (w *Writer) View(name string, data []byte) error {
	err := w.free(name)
	if err == nil {
		err = w.ready(name)
	}
	if err != nil {
		return err
	}
	err = w.put(name, bytesOf(data))
	if err != nil {
		w.short = true
		w.remove(name) // what is there of it takes room
		return fmt.Errorf("artifact: %w", err)
	}
	w.views = append(w.views, name)
	return nil
}

// File writes a file of another name: a rendered timeline, or whatever a check
// adds. Names are plain: up to 100 letters, digits, '.', '-', '_' and ','.
func (w *Writer) File(name string, data []byte) error {
	if err := w.free(name); err != nil {
		return err
	}
	return w.write(name, bytesOf(data))
}

// remove takes a file back.
func (w *Writer) remove(name string) {
	_ = w.root.Remove(filepath.Join(w.tmp, name))
	w.files = slices.DeleteFunc(w.files, func(f File) bool { return f.Name == name })
}

// free refuses names that are not for File and View.
func (w *Writer) free(name string) error {
	if m := writerOf(name); m != "" {
		return w.fail(fmt.Errorf("file %s is written by Writer.%s; use another name", name, m))
	}
	if err := checkName(name); err != nil {
		return w.fail(fmt.Errorf("file: %w", err))
	}
	return nil
}

// bytesOf fills a file with data.
func bytesOf(data []byte) func(io.Writer) (uint64, error) {
	return func(out io.Writer) (uint64, error) {
		_, err := out.Write(data)
		return 0, err
	}
}
