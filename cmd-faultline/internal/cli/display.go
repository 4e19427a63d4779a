package cli

import (
	"fmt"
	"io"
	"strconv"
	"sync"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/cmd-faultline/internal/findings"
	"github.com/hmdsefi/faultline/cmd-faultline/internal/sweep"
	"github.com/hmdsefi/faultline/human"
)

// display shows how a sweep gets on: on a terminal as lines that are painted again and again,
// elsewhere as plain lines now and then.
type display struct {
	s        *session
	out      io.Writer
	terminal bool
	width    int // of the terminal

	mu      sync.Mutex
	painted int // lines that the next painting replaces
}

func (s *session) newDisplay(silent bool) *display {
	d := &display{s: s, out: s.Out, terminal: s.Terminal, width: 80}
	if silent {
		d.out = io.Discard
	}
	columns, _ := s.Lookup("COLUMNS")
	if n, err := strconv.Atoi(columns); err == nil && n > 20 {
		d.width = n
	}
	return d
}

const (
	paintEvery = 500 * time.Millisecond
	lineEvery  = 10 * time.Second
)

// follow shows a campaign until it ends, and returns its error.
func (d *display) follow(c *sweep.Campaign, ended <-chan error) error {
	every := lineEvery
	if d.terminal {
		every = paintEvery
	}
	tick := time.NewTicker(every)
	defer tick.Stop()
	before := sweep.Status{}
	for {
		select {
		case err := <-ended:
			d.paint(nil)
			return err
		case <-tick.C:
			now, err := c.Status()
			if err != nil {
				continue // the campaign will meet it, too
			}
			d.show(now, before)
			if now.Took-before.Took > lineEvery {
				before = now
			}
		}
	}
}

// show prints the progress. Plain lines leave out tests without failures or unmet properties.
func (d *display) show(now, before sweep.Status) {
	lines := []string{progress(now, before)}
	for _, t := range now.Tests {
		if now.Phase == "" && (d.terminal || len(t.Failing)+len(t.Unmet) > 0) {
			lines = append(lines, testProgress(t)...)
		}
	}
	if d.terminal {
		d.paint(lines)
		return
	}
	for _, line := range lines {
		d.line(line)
	}
}

// progress describes a campaign. The rates are those since an earlier status.
func progress(now, before sweep.Status) string {
	if now.Phase != "" {
		return fmt.Sprintf("%v: %s", now.Took.Round(time.Second), now.Phase)
	}
	seconds := max((now.Took - before.Took).Seconds(), 0.001)
	text := fmt.Sprintf("%v: %s (%.0f/s, %.2g virtual hours/s)", now.Took.Round(time.Second), count(now.Seeds, "seed"),
		float64(now.Seeds-before.Seeds)/seconds, (now.Virtual-before.Virtual).Hours()/seconds)
	return text + ", " + count(int64(len(now.News)), "new finding") + ". " + chance(now.Chance(chanceSeeds))
}

// maxFailing is how many signatures of a test the progress lists.
const maxFailing = 5

// testProgress describes a test, with its failures by signature.
func testProgress(t sweep.TestStatus) []string {
	lines := []string{fmt.Sprintf("  %s: %s in this version", t.Name, count(t.Seeds, "seed"))}
	if len(t.Unmet) > 0 {
		lines[0] += fmt.Sprintf(", %s never met, such as %q", count(int64(len(t.Unmet)), "property"), t.Unmet[0].Name)
	}
	for i, f := range t.Failing {
		if i == maxFailing {
			return append(lines, "    and "+count(int64(len(t.Failing)-i), "more finding"))
		}
		lines = append(lines, fmt.Sprintf("    %s failed: %s", count(f.Seeds, "seed"), f.Signature))
	}
	return lines
}

// paint replaces the lines that were painted last.
func (d *display) paint(lines []string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.erase()
	for _, line := range lines {
		text := []rune(artifact.Visible(line))
		_, _ = fmt.Fprintln(d.out, string(text[:min(len(text), d.width-1)]))
	}
	d.painted = len(lines)
}

// erase removes the painted lines. The caller holds the lock.
func (d *display) erase() {
	if d.painted > 0 {
		_, _ = fmt.Fprintf(d.out, "\x1b[%dA\x1b[J", d.painted)
	}
	d.painted = 0
}

// print prints a line that stays, in place of the painted lines.
func (d *display) print(w io.Writer, text string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.erase()
	_, _ = fmt.Fprintln(w, text)
}

// line prints a line, unless the display is silent.
func (d *display) line(text string) { d.print(d.out, artifact.Visible(text)) }

// warn prints a line on standard error, even if the display is silent.
func (d *display) warn(text string) { d.print(d.s.Err, artifact.Visible(text)) }

// news tells of a finding at once.
func (d *display) news(f findings.Finding) { d.print(d.out, d.s.findingLine(newFindingJSON(f))) }

// chance says how likely a new failure is.
func chance(estimate, bound float64) string {
	percent := func(share float64) string {
		if share >= 0.1 {
			return fmt.Sprintf("%.0f%%", 100*share)
		}
		return fmt.Sprintf("%.2g%%", 100*share)
	}
	if estimate < 0.0001 {
		return fmt.Sprintf("A new failure in the next 1,000 seeds: at most %s likely", percent(bound))
	}
	return fmt.Sprintf("A new failure in the next 1,000 seeds: about %s likely, at most %s", percent(estimate), percent(bound))
}

// count is like "1 seed" or "12,000 seeds".
func count(n int64, what string) string {
	if n != 1 {
		what = human.PluralOf(what)
	}
	return human.Grouped(int(n)) + " " + what
}

func hours(d findings.VirtualTime) string { return fmt.Sprintf("%.1f hours", d.Hours()) }
