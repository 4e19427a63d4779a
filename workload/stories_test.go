package workload_test

import (
	"os"
	"os/exec"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/check/isolation"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/workload"
)

// wantStory runs a failing test in a process of its own, and demands that its output matches a regular expression.
func wantStory(t *testing.T, says string, setup func(*faultline.World)) {
	t.Helper()
	if os.Getenv("IS_CHILD") != "" {
		faultline.Run(t, faultline.Options{}, setup)
		return
	}
	child := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
	child.Env = append(child.Environ(), "IS_CHILD=1", "FAULTLINE_ARTIFACTS=off", "FAULTLINE_SHRINK=off", "FAULTLINE_BUDGET=5s", "FAULTLINE_KEEP_GOING=0")
	if output, _ := child.CombinedOutput(); !regexp.MustCompile(says).Match(output) {
		t.Errorf("the output lacks %s\n%s", says, output)
	}
}

func TestStoriesNameWhatIsWrong(t *testing.T) {
	set := func(s *store) workload.Workload { return s.set() }
	for _, c := range []struct {
		name, says string
		workload   func(*store) workload.Workload
		serve      func(*front, command) reply
	}{
		{
			"a cycle", `faultline: transactions break strict serializable\n(?s).*n\d responded to query.*T1 is before T2`,
			func(s *store) workload.Workload { return s.transactions(isolation.StrictSerializable, false) },
			func(f *front, c command) reply {
				if f.now() < 5*time.Second && !slices.ContainsFunc(c.Steps, func(s workload.Step) bool { return s.Do != workload.Read }) {
					return reply{}
				}
				return f.apply(c)
			},
		},
		{
			"pages overlap", `a listing has a member twice: n\d responded to list\(page 2 .* a page that had member`, set,
			func(f *front, c command) reply {
				r := f.apply(c)
				if r.Text != "" {
					r.Text = r.List[len(r.List)-1]
				}
				return r
			},
		},
		{
			"a page skips", `responded to list.* with the last of \d+ pages, none of which had member`, set,
			func(f *front, c command) reply {
				r := f.apply(c)
				if r.Text != "" && f.now() < 5*time.Second {
					r.List = r.List[1:]
				}
				return r
			},
		},
		{
			"an empty replica", `different values: n2 responded to list\(page 1\) with \[\]`, set,
			func(f *front, c command) reply {
				if c.Do == "list" && f.node.Name() == "n2" {
					return reply{}
				}
				return f.apply(c)
			},
		},
		{
			"a repeat", `a write has taken effect twice.*\n(.*\n)*.*n\d responded to repeat-append\(entry`,
			func(s *store) workload.Workload { return workload.Deduplicated(s.log(), 0) },
			(*front).apply,
		},
		{
			"an old position", `a write gets an old position.*\n(.*\n)*.*no unique value of the workload is missing`,
			func(s *store) workload.Workload { return s.stream() },
			func(f *front, c command) reply {
				r := f.apply(c)
				if c.Do == "publish" && c.Value != "" {
					r.Number = 1
				}
				return r
			},
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			wantStory(t, c.says, func(w *faultline.World) {
				workload.Add(w, withoutFailover, c.workload(addFronts(w, afterKill(c.serve))))
				w.Faults(nil)
				w.Script(killOf("n3"))
			})
		})
	}
}

func TestWriteOfASilentSubscriberIsFollowed(t *testing.T) {
	const says = `falls silent: subscriber-\S+ has not got publish\(.* from n1\n(.*\n)*.*n1 had received the value at .* and kept subscriber-\S+ waiting`
	wantStory(t, says, func(w *faultline.World) {
		workload.Add(w, withoutFailover, addFronts(w, func(f *front, c command) reply {
			if c.Do == "fetch" && f.node.Name() == "n1" && f.node.Sim().Node("n3").Boot() > 1 {
				return reply{}
			}
			return f.unlessLeader(c, reply{Leader: "n1"})
		}).stream())
		w.Faults(nil)
		w.Script(killOf("n3"))
	})
}
