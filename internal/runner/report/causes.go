package report

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/shrinker"
	"github.com/hmdsefi/faultline/internal/runner/source"
	"github.com/hmdsefi/faultline/timeline"
)

// A run can break several promises of a workload, for several causes. A story or a page is about one failure, so each cause
// gets its own. The files of the first have the usual names, and the others are numbered, as in timeline-2.html.
// Shrinking may remove all causes but the first. Those keep only their summaries, from the original run.

// telling is a run as it is told for one of its causes, or for a failure without causes.
type telling struct {
	*artifact.Artifact // its report has that cause first, and its story
	cause              finding.WorkloadCause
	number             int                      // from 1
	files              func() map[string][]byte // of the check that has found the cause; may be nil
	pages              []string                 // the names of the HTML files that were written for it, its timeline first
}

// tellings returns a telling for each cause that a job tells of a run. a is the artifact of that run, with its story.
func (rep *Reporter) tellings(a *artifact.Artifact, j Job, x *run.Result, story timeline.StoryOptions) []*telling {
	all := []*telling{{Artifact: a, number: 1}}
	if x.System == nil {
		return all
	}
	all[0].files = x.System.Evidence.Files
	for i, fate := range x.FatesWith(j.Causes) {
		if i > 0 {
			other, report := *a, *a.Report
			other.Report, report.Fates = &report, slices.Concat(report.Fates[i:], report.Fates[:i])
			rep.tell(&other, j, story)
			all = append(all, &telling{Artifact: &other, number: i + 1, files: x.System.Evidence.Files})
		}
		if all[i].cause = fate.Cause; !fate.Summary.Explains(reported(x.Failure)) {
			all[i].files = fate.Files
		}
	}
	return all
}

// nameOf returns the name that a file has for this telling.
func (t *telling) nameOf(file string) string {
	if t.number == 1 {
		return file
	}
	extension := filepath.Ext(file)
	return fmt.Sprintf("%s-%d%s", strings.TrimSuffix(file, extension), t.number, extension)
}

// writeCheckFiles adds the files of the final check that has failed.
func (t *telling) writeCheckFiles(w *artifact.Writer, hasTimeline bool) {
	if t.files == nil {
		return
	}
	files := t.files()
	for _, name := range slices.Sorted(maps.Keys(files)) {
		data := files[name]
		if name == timeline.LinearizabilityFile {
			back := ""
			if hasTimeline {
				back = t.nameOf(artifact.PageFile)
			}
			data = timeline.LinearizabilityPage(data, back)
		}
		if w.File(t.nameOf(name), data) == nil && filepath.Ext(name) == ".html" {
			t.pages = append(t.pages, t.nameOf(name))
		}
	}
}

// writePage adds the timeline as a page. links are the pages that all tellings link to.
func (t *telling) writePage(w *artifact.Writer, links []string, all []*telling) error {
	o := timeline.PageOptions{Links: append(append([]string{}, links...), t.pages...)}
	for _, other := range slices.Concat(all[t.number:], all[:t.number-1]) {
		o.OtherCauses = append(o.OtherCauses, other.nameOf(artifact.PageFile))
	}
	page, err := timeline.Page(t.Artifact, o)
	if err == nil {
		err = w.View(t.nameOf(artifact.PageFile), page)
	}
	if err == nil {
		t.pages = slices.Insert(t.pages, 0, t.nameOf(artifact.PageFile))
	}
	return err
}

// view is what the overview keeps of a telling. It does not hold on to the trace.
type view struct {
	cause finding.WorkloadCause
	story []string
	steps []artifact.Step
	fates []artifact.Fate // only that of the cause
	pages []string

	isOfOtherCheck bool // the failure of its run is about another promise
	isRemoved      bool // the shrunk run lacks the cause, so the view has only its fate
}

// viewIn returns the view of a telling whose artifact is in a directory. That directory may be empty, or may have lost some pages.
func (t *telling) viewIn(dir string) view {
	pages := slices.DeleteFunc(slices.Compact(t.pages), func(name string) bool {
		_, err := os.Stat(filepath.Join(dir, name))
		return dir == "" || err != nil
	})
	r := t.Report
	return view{
		cause:          t.cause,
		story:          r.Story,
		steps:          r.Steps,
		fates:          r.Fates[:min(len(r.Fates), 1)],
		pages:          pages,
		isOfOtherCheck: r.Told() != r.Failure,
	}
}

// removedViews returns the views of the causes that shrinking has removed from the run x. small may be nil.
func (j Job) removedViews(x *run.Result, small *shrinker.Result) (views []view) {
	for _, f := range j.removedFates(x, small) {
		report := artifact.Report{Fates: []artifact.Fate{f.Summary}}
		source.AddTo(&report)
		views = append(views, view{cause: f.Cause, fates: report.Fates, isRemoved: true})
	}
	return views
}

// viewOf returns the view that belongs to the finding of a cause, or else the first view.
func (a *Saved) viewOf(cause finding.WorkloadCause) view {
	all := append([]view{a.view}, a.others...)
	i := slices.IndexFunc(all, func(v view) bool { return cause.Is(v.cause) })
	if i < 0 {
		i = slices.IndexFunc(all, func(v view) bool { return cause.Joins(v.cause) })
	}
	return all[max(i, 0)]
}
