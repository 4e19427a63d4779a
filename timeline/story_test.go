package timeline_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
	"github.com/hmdsefi/faultline/timeline"
)

func words(lines []string) string {
	return strings.Join(strings.Fields(times.ReplaceAllString(strings.Join(lines, "\n"), "$1 | ")), " ")
}

var (
	times    = regexp.MustCompile(`(?m)^([+-]?) *\d+\.\d+s `)
	str, num = kernel.Str, kernel.Int
)

// has demands that a story has these parts in this order. It must lack a part that begins with "!".
func has(t *testing.T, story string, parts ...string) {
	t.Helper()
	rest := story
	for _, part := range parts {
		if unwanted, ok := strings.CutPrefix(part, "!"); ok {
			if strings.Contains(story, unwanted) {
				t.Errorf("the story has %q:\n%s", unwanted, story)
			}
			continue
		}
		var found bool
		if _, rest, found = strings.Cut(rest, part); !found {
			t.Fatalf("the story lacks %q, or has it too early:\n%s", part, story)
		}
	}
}

// refund is a run in which the response to a refund is lost among health checks and other orders.
func refund(t *testing.T, old bool) *tale {
	l := &tale{shrunk: true, old: old, stored: t}
	health := func() {
		for range 20 {
			l.ask("shop", "bank", "GET /health")
			l.ask("shop", "stock", "GET /health")
		}
	}
	health()
	l.say("c1", "timer")
	l.send("c1", "shop", "POST /?order=1")
	l.ask("shop", "bank", "POST /charge?order=1")
	l.send("shop", "c1", "200 OK to POST /?order=1")
	l.fault("cut", "isolate", "bank")
	l.ask("shop", "bank", "GET /health", "cut")
	l.ask("shop", "bank", "POST /refund?order=2&key=a", "cut")
	l.say("", "fault/end", str("fault", "cut"))
	l.ask("shop", "bank", "POST /refund?order=2&key=b")
	health()
	l.ask("shop", "bank", "POST /charge?order=3")
	return l
}

// The retry is found by a value of the message, or else by a value of the request that the fault hit.
func TestStoryFollowsRequests(t *testing.T) {
	for i := range 4 {
		message, isOld := []string{"order 2 is refunded twice", "the books do not balance"}[i%2], i >= 2
		story := refund(t, isOld).story("", message)
		has(t, story, "shop polls bank, stock every ", "81 times: GET /health", "isolate on bank: drops 2 messages",
			"shop → bank POST /refund?order=2&key=a → 200 OK [lost: the link is cut]", "POST /refund?order=2&key=b → 200 OK", message, "!/charge")
		if strings.Count(story, "health") != 1 {
			t.Errorf("health checks are not folded into one line:\n%s", story)
		}
	}
	has(t, refund(t, false).story("", "order 3 is not paid"), "POST /charge?order=3", "!order=1")
}

// Requests that clients cause are no polls, however alike they are.
func TestStoryDoesNotTakeWorkForPolls(t *testing.T) {
	l := &tale{}
	for range 10 {
		l.say("c1", "timer")
		l.send("c1", "shop", "POST /orders")
		l.send("shop", "bank", "POST /charge")
		l.send("bank", "shop", "200 OK to POST /charge")
		l.send("shop", "c1", "200 OK to POST /orders")
	}
	has(t, l.story("c1", "it is paid twice"), "c1 → shop POST /orders", "shop → bank POST /charge", "!polls")
}

// A segment that TCP sends again is no retry.
func TestStoryTellsRetransmissionsOnce(t *testing.T) {
	for _, isOld := range []bool{false, true} {
		l := &tale{old: isOld, stored: t}
		l.send("c1", "n1", "PUT /k7", "loss")
		again := slices.Clone(l.records[0].Attrs)
		again[2] = num("id", 99)
		l.say("c1", "net/send", again...)
		l.say("n1", "net/deliver", again...)
		if story := l.story("n1", "k7 is wrong"); strings.Count(story, "PUT") != 1 || strings.Contains(story, "lost") {
			t.Error(story)
		}
	}
}

func TestStoryStrikesOutLostWrites(t *testing.T) {
	file := func(name string, more ...kernel.Attr) []kernel.Attr { return append(more, str("file", name)) }
	write := file("journal", num("off", 7), num("len", 5))
	for fate, want := range map[string][]string{
		"write": {"writes 5 bytes to journal [not synced, lost]", "200 OK", "n1 loses unsynced changes to journal, scratch", "!does not find"},
		"link":  {"creates journal [not synced, lost]", "writes 5 bytes to journal [lost with its file]", "200 OK", "starts (boot 2)", "does not find journal"},
	} {
		l := &tale{shrunk: true}
		l.boot("n1", 1)
		l.say("n1", "disk/open", file("scratch", str("created", "true"))...)
		l.say("n1", "disk/open", file("journal", str("created", "true"))...)
		l.say("n1", "disk/write", file("journal", num("off", 0), num("len", 7))...)
		l.log("n1", 1, "version 1.0 starts")
		l.say("c1", "timer")
		l.send("c1", "n1", "POST /")
		l.say("n1", "disk/write", write...)
		l.send("n1", "c1", "200 OK to POST /")
		l.fault("f", "power-loss", "n1")
		l.also("n1", "node/power-loss")
		lost := file("journal")
		if fate == "write" {
			lost = slices.Clone(write)
		}
		l.also("n1", "disk/fate", append(lost, str("op", fate), str("outcome", "lost"))...)
		l.also("n1", "disk/fate", file("scratch", str("op", "link"), str("outcome", "lost"))...)
		l.also("n1", "disk/crash")
		l.boot("n1", 2)
		l.log("n1", 2, "version 1.0 starts")
		l.say("n1", "disk/open", file("journal", str("outcome", "not-exist"))...)
		l.say("n1", "disk/write", file("scratch", num("len", 1))...)
		has(t, l.story("", "it is gone"), append(want, "!version 1.0", "!7 bytes", "!to scratch")...)
	}
}

// Without shrinking, the story has the faults that it has seen hit something, and says so.
func TestStoryDoesNotGuessFaults(t *testing.T) {
	l := &tale{}
	l.boot("app", 1)
	for i := range 9 {
		l.fault(fmt.Sprint("slow", i), "slow-disk", "other")
		l.fault(fmt.Sprint("reset", i), "stream-reset", "db")
		l.also("db", "stream/reset", str("from", "app"), str("to", "db"), str("by", "fault"))
		l.say("app", "go/exit", num("code", 1))
		l.log("app", i+1, fmt.Sprintf("2000/01/01 00:00:0%d migration: port %d: connection reset", i, 4000+i))
		l.say("app", "node/kill")
		l.boot("app", i+2)
	}
	story := l.story("", "it never starts")
	has(t, story, "18 faults fired", "stream-reset on db: resets 1 connection with app; 9 times", "app logs: migration: port 4000: connection reset [9 times",
		"app exits with code 1 [9 times", "!slow-disk", "!killed", "!probably")
	kept := timeline.StoryLines(timeline.StorySteps(l.artifact("", "it never starts"), timeline.StoryOptions{Kept: []string{"slow3"}}))
	has(t, words(kept), "slow-disk on other, also in the shrunk run")
}

// A fault is told with what it is seen to have done, and with nothing else.
func TestStoryTellsWhatFaultsDid(t *testing.T) {
	message := func(more ...kernel.Attr) []kernel.Attr { return append(more, str("from", "n1"), str("to", "n2")) }
	for _, c := range []struct {
		kind, want, record string
		attrs              []kernel.Attr
	}{
		{"isolate", ": drops 1 message |", "net/drop", message(str("reason", "cut"))},
		{"isolate", " |", "net/drop", message(str("reason", "loss"))},
		{"lose-reply", ": drops 1 message |", "net/drop", message(str("reason", "aimed"))},
		{"duplicate", ": duplicates 1 message |", "net/dup", message()},
		{"delay", ": delays 1 message |", "net/delay", message()},
		{"corrupt-message", ": corrupts 1 message |", "net/corrupt", message()},
		{"stream-reset", ": resets 1 connection with n2 |", "stream/reset", message()},
		{"stream-hang", " |", "stream/refuse", message()},
		{"sync-fail", ": fails 1 disk operation | n1 syncs log, which fails: io", "disk/sync", []kernel.Attr{str("file", "log"), str("outcome", "io")}},
		{"sync-fail", " |", "disk/sync", []kernel.Attr{str("file", "log")}},
		{"corrupt", " | n1 disk: a bit of log flips", "disk/corrupt", []kernel.Attr{str("file", "log"), num("bit", 1)}},
		{"clock-step-down", ": kills n1 |", "node/kill", nil},
		{"kill", " | final", "node/kill", nil},
		{"from-the-future", " |", "net/drop", message(str("reason", "cut"))},
	} {
		l := &tale{}
		l.fault("f1", c.kind, "n1")
		l.also("n1", c.record, c.attrs...)
		has(t, l.story("", "m"), c.kind+" on n1"+c.want)
	}
}

// A shrunk schedule may have no fault left, and the fates of single messages.
func TestStoryTellsFatesWithoutFaults(t *testing.T) {
	l := &tale{shrunk: true}
	for id, fate := range []string{"net/drop", "net/dup"} {
		vote := []kernel.Attr{str("from", "n1"), str("to", "n2"), num("id", int64(id)), str("type", "raft.vote"), str("reason", "loss")}
		l.say("n1", "net/send", vote...)
		l.also("n1", fate, vote[:5-id]...)
		for range 2 * id {
			l.say("n2", "net/deliver", vote[:4]...)
		}
	}
	story := timeline.StoryLines(timeline.StorySteps(l.artifact("", "m"), timeline.StoryOptions{Decisions: []timeline.Decision{{Text: "write 2 survives"}}}))
	has(t, words(story), "n1 → n2 vote [lost]", "write 2 survives", "n1 → n2 vote |", "vote [a duplicate]")
}

// Of many records, the story has those that share a value with the message, and the last ones.
func TestStoryChoosesRecords(t *testing.T) {
	l := &tale{}
	vote := func(term int64, whom string) {
		l.say("n1", "timer")
		l.also("n1", "votes", num("term", term), str("for", whom))
	}
	vote(2, "n3")
	for i := range int64(40) {
		vote(10+i, "n4")
	}
	has(t, l.story("", "n2 leads in term 2, and so did n3"), "n1 votes term=2 for=n3", "term=49", "!term=20")
}

// An operation is found by its number, by how it prints, and by whose value it was first.
func TestStoryFindsOperations(t *testing.T) {
	l := &tale{}
	var ops []history.Operation
	for id, call := range [][3]string{{"put", "a", ""}, {"put", "b=v1", ""}, {"get", "b", "v1"}, {"get", "a", ""}} {
		l.say("c1", "op/invoke", num("op", int64(id)), str("function", call[0]), str("input", call[1]))
		l.say("c1", "op/return", num("op", int64(id)), str("status", "ok"), str("output", call[2]))
		ops = append(ops, history.Operation{ID: id, Process: "c1", Function: call[0], Input: call[1], Output: call[2], Status: history.OK})
	}
	has(t, l.story("", "op 0 was lost", ops...), "c1 calls put(a)", "put(a) returns ok", "!get(")
	has(t, l.story("", ops[3].String()+" should see it", ops...), "c1 calls get(a)", "!put(")
	has(t, l.story("", "v1 is lost", ops...), "put(b=v1)", "get(b) returns v1", "!(a)")
}

// Statements show their arguments. The transactions that change a table of the message are evidence.
func TestStoryOfTransactions(t *testing.T) {
	l := &tale{stored: t}
	for i, table := range []string{"receipts", "sessions"} {
		about := []kernel.Attr{str("client", "app"), num("transaction", int64(i+1))}
		l.say("app", "timer")
		l.say("db", "sql/statement", append(about, str("text", "begin"))...)
		insert := "INSERT INTO " + table + "\n\tVALUES ($2, $1) ['it''s, so', 7]"
		l.say("db", "sql/statement", append(about, str("text", insert), fact.Uses.Attr(accessOf(insert)))...)
		l.say("db", "sql/wait", append(about, str("holder", "transaction 9 of app"))...)
		l.say("db", "sql/commit", about...)
	}
	has(t, l.story("", "receipts has two rows"), "app → db T1: INSERT INTO receipts VALUES (7, 'it''s, so') [waits for a lock held by T9; committed]", "!begin", "!sessions")
}

// In a race, goroutines are lifelines, and each switch has its source line.
func TestStoryOfARace(t *testing.T) {
	for decision, want := range map[string][]string{
		"stalls for 1ms at a.go:7":                                     {"goroutine 3 (a.go:3) stalls for 1ms at a.go:7", "goroutine 4 (b.go:5) runs", "goroutine 3 (a.go:3) continues"},
		"is preempted after a.go:7 by goroutine 4 (started at b.go:5)": {"goroutine 3 (a.go:3) is preempted after a.go:7 by goroutine 4 |"},
	} {
		l := &tale{shrunk: true, stored: t}
		ran := fact.Ran.Attr([]fact.Goroutine{{Number: 1}, {Number: 3, Started: "a.go:3"}, {Number: 4, Started: "b.go:5"}})
		l.say("n1", "go/turns", ran, str("interleaving", "goroutine 3 of n1 (started at a.go:3) "+decision))
		l.say("n1", "timer")
		has(t, l.story("n1", "m"), want...)
		a := l.artifact("n1", "m")
		if step := timeline.StorySteps(a, timeline.StoryOptions{})[0]; step.Source == nil || step.Source.Place != "a.go:7" {
			t.Errorf("the first step is %+v", step)
		}
		text, err := timeline.Mermaid(a, 0)
		if err != nil {
			t.Fatal(err)
		}
		has(t, string(text), "p0 as n1<br/>goroutine 3<br/>a.go:3", "p1 as n1<br/>goroutine", "<br/>b.go:5")
	}
}

// The name of a file may have a space.
func TestStoryOfARaceInAFileWithASpace(t *testing.T) {
	l := &tale{shrunk: true, stored: t}
	l.say("n1", "go/turns", str("goroutines", "my a.go:3, my b.go:5"),
		str("interleaving", "goroutine 3 of n1 (started at my a.go:3) is preempted after my a.go:7 by goroutine 4 (started at my b.go:5)"))
	l.say("n1", "timer")
	has(t, l.story("n1", "m"), "goroutine 3 (my a.go:3) is preempted after my a.go:7 by goroutine 4 |")
	if step := timeline.StorySteps(l.artifact("n1", "m"), timeline.StoryOptions{})[0]; step.Source == nil || step.Source.Place != "my a.go:7" {
		t.Errorf("the first step is %+v", step)
	}
}

// An upgrade is told with its end, at which the old version is back.
func TestStoryOfARollback(t *testing.T) {
	l := &tale{}
	l.say("", "fault/fire", str("fault", "u"), str("kind", "upgrade"), str("nodes", "n1 n2"), kernel.Dur("for", time.Millisecond), str("profile", "v2"))
	l.say("", "fault/end", str("fault", "u"))
	has(t, l.story("", "m"), `upgrade on n1, n2 for 1ms (version "v2")`, "the upgrade on n1, n2 is rolled back")
}

func TestStoryLinesAreCalm(t *testing.T) {
	step := func(at time.Duration, node, text string) artifact.Step {
		return artifact.Step{Kind: artifact.StepAction, Time: artifact.Duration(at), Node: node, Text: text}
	}
	got := timeline.StoryLines([]artifact.Step{step(392267427, "shop", "a"), step(12*time.Second, "n1", "b")})
	if want := []string{" 0.392s  shop  a", "12.000s  n1    b"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	var near []artifact.Step
	for i := range time.Duration(8) {
		near = append(near, step(i*10*time.Microsecond, strings.Repeat("節", 40), strings.Repeat("word/", 200)))
	}
	lines := timeline.StoryLines(near)
	has(t, strings.Join(lines, "\n"), "0.00000s", "0.00007s")
	for _, line := range lines {
		if n := len([]rune(line)) + strings.Count(line, "節"); n > 86 {
			t.Errorf("%d columns: %s", n, line)
		}
	}
}

// The story has the last lines of each node, so a noisy node does not hide the others.
func TestStoryHasTheLastOutput(t *testing.T) {
	l := &tale{}
	l.say("n1", "timer")
	l.log("n1", 1, "cannot open \x1b")
	for i := range 50 {
		l.say("noisy", "timer")
		l.log("noisy", 1, "line "+strings.Repeat("i", i)+".")
	}
	l.say("n1", "go/signal", str("signal", "terminated"))
	l.also("n1", "go/exit", num("code", 0))
	l.log("n1", 1, "shutting down")
	has(t, l.story("", "m"), `n1 logs: cannot open \x1b`, strings.Repeat("i", 49), "gets a signal", "logs: shutting down", "exits with code 0", "!line i.")
}

// A command prints its error first, and then its usage.
func TestStoryOfAnExitHasTheErrorBeforeTheUsage(t *testing.T) {
	l := &tale{}
	l.say("n1", "timer")
	l.log("n1", 1, "opening the store")
	l.say("n1", "go/exit", num("code", 1))
	for _, line := range []string{"Error: truncate required", "Usage:", "kv start", "Flags:", "--id", "--data"} {
		l.log("n1", 1, line)
	}
	has(t, l.story("", "m"), "Error: truncate required", "--data", "exits with code 1", "!Usage:")
}
