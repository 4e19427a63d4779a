package findings

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
)

// access is a statement, a command or a call to a file that reads or changes stored data.
// An HTTP message is an access without objects.
type access struct {
	fact.Access
	by           actor
	lines        []string // of the user's code, the innermost first
	transaction  string   // identifies it in the run; may be empty
	err          string   // that a statement has got; may be empty
	isGoodAnswer bool     // it is an HTTP response that reports no server error
	isFile       bool
	isCommand    bool // it goes to a server that speaks neither SQL nor HTTP, such as Redis
	at           kernel.Time
	read         string // names the latest read of the scenario's client

	// failedFiles has the names in a call to a file that has failed, as its objects would have them.
	failedFiles []string

	// These fields are set for a statement. Only a statement to a server has a connection.
	connection fact.Connection
	text       string // with its values
	session    string
	loadsRow   bool // it has got several columns, so it is more than a check or a count
	hasWaited  bool // another transaction has blocked it

	// unprepared has the lines of a statement that a database could not prepare. Such an access touches nothing.
	unprepared []string
}

// accesses has the accesses of a run in their order.
type accesses []access

// last returns the last access that is wanted.
func (all accesses) last(isWanted func(access) bool) (_ access, ok bool) {
	for _, a := range slices.Backward(all) {
		if isWanted(a) {
			return a, true
		}
	}
	return access{}, false
}

// isWrite reports whether a line of the user has changed something.
func (a access) isWrite() bool { return a.Changes && len(a.lines) > 0 }

func (a access) isCommit() bool { return strings.EqualFold(a.text, "commit") }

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
func accessesOf(records iter.Seq[kernel.Record]) (all accesses) {
	senders := map[fact.Connection]access{} // of the latest request
	var read kernel.Attr
	for r := range records {
		if r.Kind == "op/look" {
			read, _ = r.Get("read")
		}
		known := len(all)
		statements, _ := fact.Statements.Of(&r)
		for _, s := range statements {
			by, transaction := actorOf(s.Node, s.For, s.By), transactionOf(s.Node, int64(s.Transaction))
			all = append(all, access{Access: s.Access, by: by, lines: s.Lines, transaction: transaction, err: s.Error, text: s.Brief})
		}
		if caller, ok := fact.From.Of(&r); ok && !caller.InDatabase {
			all = append(all, fileAccess(&r, caller.Lines))
		}
		lookups, _ := fact.NotFound.Of(&r)
		for _, l := range lookups { // A stat or a removal that finds no file has no record of its own.
			if l.From != nil && !l.From.InDatabase {
				missing := []string{l.Node + ":" + l.File}
				all = append(all, access{by: actorOf(l.Node, l.For, l.By), lines: l.From.Lines, isFile: true, failedFiles: missing})
			}
		}
		packet, _ := fact.Sent.Of(&r)
		sender := actorOf(packet.Dialer, packet.For, packet.Writer)
		if len(packet.Lines) > 0 {
			senders[packet.Connection] = access{by: sender, lines: packet.Lines}
		}
		for _, m := range packet.Messages {
			switch {
			case m.Kind != fact.Response && m.HTTP:
				all = append(all, access{Access: fact.Access{Changes: m.Access.Changes}, by: sender, lines: slices.Concat(m.Lines, packet.Lines)})
			case m.Kind != fact.Response:
				all = append(all, access{Access: m.Access, by: sender, lines: m.Lines, isCommand: true})
			case isGoodAnswer(m):
				all = append(all, access{by: actorOf(r.Node, packet.For, packet.Writer), isGoodAnswer: true})
			}
		}
		if uses, ok := fact.Uses.Of(&r); ok {
			via, _ := fact.Via.Of(&r)
			number, _ := r.Get("transaction")
			statement := senders[via]
			statement.Access, statement.transaction = uses, transactionOf(r.Node, number.Num)
			brief, _ := r.Get("brief")
			text, _ := r.Get("text")
			statement.connection, statement.text = via, cmp.Or(brief.Text, text.Text)
			session, _ := r.Get("session")
			statement.session = r.Node + session.Text
			all = append(all, statement)
		}
		if r.Kind == "sql/reply" {
			noteResult(all, &r)
		}
		if r.Kind == "sql/error" || r.Kind == "sql/wait" {
			noteOutcome(all, &r)
		}
		if _, ok := r.Get("preparing"); ok {
			if via, _ := fact.Via.Of(&r); senders[via].by.task != 0 { // A start may probe for a table.
				all = append(all, access{unprepared: senders[via].lines})
			}
		}
		for i := known; i < len(all); i++ {
			all[i].at, all[i].read = r.Time, read.Text
		}
	}
	return all
}

func isGoodAnswer(m fact.Message) bool {
	return m.Kind == fact.Response && m.HTTP && !strings.HasPrefix(m.Text, "5")
}

// noteOutcome gives the error or the wait in a record of a database server to the latest statement
// of its transaction.
func noteOutcome(all []access, r *kernel.Record) {
	number, _ := r.Get("transaction")
	text, _ := r.Get("text")
	for i, a := range slices.Backward(all) {
		if a.transaction == "" || a.transaction != transactionOf(r.Node, number.Num) {
			continue
		}
		if r.Kind == "sql/wait" {
			all[i].hasWaited = true
		} else {
			all[i].err = text.Text
		}
		return
	}
}

// noteResult gives the result in a record of a database server to the latest statement of its session.
func noteResult(all []access, r *kernel.Record) {
	session, _ := r.Get("session")
	if result, _ := r.Get("result"); strings.Count(result.Text, "=") < 2 {
		return
	}
	for i, a := range slices.Backward(all) {
		if a.session == r.Node+session.Text {
			all[i].loadsRow = true
			return
		}
	}
}

// endOfFile is the outcome of a read that has reached the end.
const endOfFile = "eof"

// fileAccess returns the access of a disk's record. It has no object if the call neither reads nor changes a file.
func fileAccess(r *kernel.Record, lines []string) access {
	task, _ := fact.For.Of(r)
	by, _ := fact.By.Of(r)
	a := access{by: actorOf(r.Node, task, by), lines: lines, isFile: true}
	var names []string
	for _, key := range []string{"file", "to"} {
		if name, ok := r.Get(key); ok {
			names = append(names, r.Node+":"+name.Text)
		}
	}
	if outcome, _ := r.Get("outcome"); outcome.Text != "" && outcome.Text != endOfFile {
		a.failedFiles = names
	}
	switch r.Kind {
	case "disk/mkdir":
		if a.Changes = a.failedFiles == nil; !a.Changes { // Programs make sure of their directories all the time.
			return a
		}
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
	for _, name := range names {
		a.Objects = append(a.Objects, fact.Object{Name: name})
	}
	return a
}

func transactionOf(node string, number int64) string {
	if number == 0 {
		return ""
	}
	return fmt.Sprint(node, " ", number)
}
