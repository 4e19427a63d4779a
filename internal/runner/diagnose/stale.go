package diagnose

import (
	"fmt"
	"iter"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
)

// access is a statement, a command or a call to a file that reads or changes stored data.
type access struct {
	fact.Access
	by          actor
	lines       []string // of the user's code, the innermost first
	transaction string   // identifies it in the run; may be empty
}

// actor is a request, or else the goroutine of a job.
type actor struct {
	node            string
	task, goroutine int
}

func actorOf(node string, task fact.Task, g fact.Goroutine) actor {
	if task.Number != 0 {
		return actor{node: node, task: task.Number}
	}
	return actor{node: node, goroutine: g.Number}
}

func (a access) touches(other access) bool {
	return slices.ContainsFunc(a.Objects, func(x fact.Object) bool {
		return slices.ContainsFunc(other.Objects, func(y fact.Object) bool { return x.Name == y.Name })
	})
}

// accessesOf lists the accesses of a run with a full trace.
func accessesOf(records iter.Seq[kernel.Record]) (all []access) {
	senders := map[fact.Connection]access{} // of the latest request
	for r := range records {
		statements, _ := fact.Statements.Of(&r)
		for _, s := range statements {
			all = append(all, access{s.Access, actorOf(s.Node, s.For, s.By), s.Lines, transactionOf(s.Node, int64(s.Transaction))})
		}
		if caller, ok := fact.From.Of(&r); ok && !caller.InDatabase {
			all = append(all, fileAccess(&r, caller.Lines))
		}
		packet, _ := fact.Sent.Of(&r)
		sender := actorOf(packet.Dialer, packet.For, packet.Writer)
		if len(packet.Lines) > 0 {
			senders[packet.Connection] = access{by: sender, lines: packet.Lines}
		}
		for _, m := range packet.Messages {
			if m.Kind != fact.Response && !m.HTTP {
				all = append(all, access{m.Access, sender, m.Lines, ""})
			}
		}
		if uses, ok := fact.Uses.Of(&r); ok {
			via, _ := fact.Via.Of(&r)
			number, _ := r.Get("transaction")
			all = append(all, access{uses, senders[via].by, senders[via].lines, transactionOf(r.Node, number.Num)})
		}
	}
	return all
}

// fileAccess returns the access of a disk's record. It has no object if the call neither reads nor changes a file.
func fileAccess(r *kernel.Record, lines []string) access {
	task, _ := fact.For.Of(r)
	by, _ := fact.By.Of(r)
	a := access{by: actorOf(r.Node, task, by), lines: lines}
	switch r.Kind {
	case "disk/open":
		_, isCreated := r.Get("created")
		isEmptied, _ := fact.Emptied.Of(r)
		a.Changes = isCreated || isEmptied
	case "disk/write", "disk/append", "disk/truncate", "disk/rename", "disk/remove":
		a.Changes = true
	case "disk/read", "disk/stat":
	default:
		return a
	}
	for _, key := range []string{"file", "to"} {
		if name, ok := r.Get(key); ok {
			a.Objects = append(a.Objects, fact.Object{Name: r.Node + ":" + name.Text})
		}
	}
	return a
}

func transactionOf(node string, number int64) string {
	if number == 0 {
		return ""
	}
	return fmt.Sprint(node, " ", number)
}

// sharedTransaction returns the line that has begun a transaction in which two requests have sent statements, or "".
func sharedTransaction(all []access) string {
	first := map[string]access{}
	for _, a := range all {
		switch begin, isOpen := first[a.transaction]; {
		case a.transaction == "" || a.by.task == 0 || len(a.lines) == 0:
		case !isOpen:
			first[a.transaction] = a
		case begin.by != a.by:
			return begin.lines[0]
		}
	}
	return ""
}

// staleWrites names the lines of each change that follows a read of its own actor, with another actor's change of that
// data in between. It returns "" if there is none.
func staleWrites(all []access) string {
	var pairs []string
	for i, write := range all {
		if !write.Changes || len(write.lines) == 0 {
			continue
		}
		isOvertaken := false
		for _, earlier := range slices.Backward(all[:i]) {
			if !earlier.touches(write) {
				continue
			}
			if earlier.by != write.by {
				isOvertaken = isOvertaken || earlier.Changes
				continue
			}
			if isOvertaken && !earlier.Changes {
				pairs = append(pairs, withoutCommonCallers(earlier.lines, write.lines))
			}
			break
		}
	}
	slices.Sort(pairs)
	return strings.Join(slices.Compact(pairs), "; ")
}

// withoutCommonCallers names a read and a write up to the function that leads to both. That function must change,
// whichever handler has called it.
func withoutCommonCallers(read, write []string) string {
	for len(read) > 1 && len(write) > 1 && read[len(read)-1] == write[len(write)-1] {
		read, write = read[:len(read)-1], write[:len(write)-1]
	}
	return fmt.Sprint(read, write)
}
