package cli

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/cmd-faultline/internal/query"
	"github.com/hmdsefi/faultline/kernel"
)

func logsCommand(s *session) *cobra.Command {
	var o traceOptions
	c := &cobra.Command{
		Use: "logs DIR", Short: "print what the programs printed, in order of time",
		Args: exactly(1, "the artifact directory"),
		RunE: func(c *cobra.Command, args []string) error {
			if err := o.check(c.Flags().Changed); err != nil {
				return err
			}
			return s.logs(args[0], o)
		},
	}
	f := c.Flags()
	f.StringSliceVar(&o.nodes, "node", nil, "`NAME`: lines of these nodes; '*' matches any text; can be repeated")
	f.DurationVar(&o.from, "from", 0, "`TIME`: lines from this virtual time on, such as 1.5s")
	f.DurationVar(&o.to, "to", -1, "`TIME`: lines up to this virtual time, such as 2s")
	f.StringVar(&o.text, "grep", "", "`TEXT`: lines that contain this text")
	f.IntVar(&o.last, "last", 0, "only the last `N` of them")
	o.flags(c)
	return c
}

func (s *session) logs(dir string, o traceOptions) error {
	a, err := o.read(dir, false)
	if err != nil {
		return err
	}
	if err := checkNodes(a.Artifact, o.nodes); err != nil {
		return err
	}
	out := s.lines()
	if note := a.note(); note != "" {
		out.print(s.paint(dim, note))
	}
	if len(a.Logs) == 0 {
		out.print(s.paint(dim, "The artifact has no logs."))
	}
	var list []artifact.LogLine
	width := 0
	for _, l := range a.Logs {
		if len(o.nodes) > 0 && !slices.ContainsFunc(o.nodes, func(pattern string) bool { return query.Wild(pattern, l.Node) }) {
			continue
		}
		if l.Gap > 0 {
			out.print(s.paint(dim, fmt.Sprintf("The artifact lacks the first %s of %s. FAULTLINE_LOGS=live prints all lines of a replay.", count(int64(l.Gap), "line"), artifact.Visible(l.Node))))
		}
		if at := time.Duration(l.Time); at >= o.from && (o.to < 0 || l.Time <= kernel.Time(o.to)) && strings.Contains(l.Text, o.text) {
			list, width = append(list, l), max(width, len(process(l)))
		}
	}
	if o.last > 0 {
		list = list[max(len(list)-o.last, 0):]
	}
	for _, l := range list {
		out.print(s.paint(dim, fmt.Sprintf("%-13v %-*s", l.Time, width, process(l))), "  ", l.Shown())
	}
	return out.Flush()
}

// process names the node and the incarnation that printed a line, such as "n1#2".
func process(l artifact.LogLine) string {
	return fmt.Sprintf("%s#%d", artifact.Visible(l.Node), l.Boot)
}
