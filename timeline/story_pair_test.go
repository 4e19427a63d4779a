package timeline_test

import (
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
	"github.com/hmdsefi/faultline/timeline"
)

// beginStep sends a step of a scenario to app, on a new connection.
func (t *tale) beginStep(request string) fact.Task {
	t.connection++
	t.say("customer", "op/invoke", num("op", int64(t.connection)), str("function", request))
	t.send("customer", "app", request)
	connection := fact.Connection{Dialer: "customer", Number: t.connection}
	return fact.Task{Number: int(t.connection), Text: request, Connection: connection}
}

func (t *tale) endStep(task fact.Task) {
	t.send("app", "customer", "200 OK to "+task.Text)
	t.also("customer", "op/return", num("op", int64(task.Number)), str("status", "ok"))
}

// call returns a call of app in the next event.
func (t *tale) call(task fact.Task, lines string) fact.Call {
	ended := kernel.Time(t.now() + time.Millisecond)
	return fact.Call{Node: "app", Ended: ended, By: t.goroutine, For: task, Lines: strings.Fields(lines)}
}

// sqlite runs a statement within app, which writes to its journal.
func (t *tale) sqlite(task fact.Task, text, lines string) {
	text, result, _ := strings.Cut(text, " → ")
	statement := fact.Statement{Call: t.call(task, lines), Session: 1, Text: text, Brief: text, Access: accessOf(text)}
	statement.Result = result
	t.say("app", "go/turns", fact.Statements.Attr([]fact.Statement{statement}))
	t.say("app", "disk/write", str("file", "journal"), num("len", 9), fact.From.Attr(fact.Caller{InDatabase: true}))
}

func (t *tale) hold(task fact.Task, lines string) {
	t.say("", "fault/fire", str("fault", "h"), str("kind", "hold-call"), str("nodes", "app"), num("for", 1e9),
		str("caller", "app"), str("op", "statement"), str("lines", lines), fact.For.Attr(task))
}

// blame reads the state, restarts app, and fails a check of the customer.
func (t *tale) blame(check, message string) *artifact.Artifact {
	t.say("customer", "op/look", str("read", "apps"))
	t.say("", "timer")
	t.also("app", "go/signal", str("signal", "SIGTERM"))
	t.log("app", 1, "shutting down")
	t.say("customer", "op/look", str("read", "apps"))
	a := t.artifact("customer", message)
	a.Report.Failure.Kind, a.Report.Failure.Check = "user", check
	a.Report.Groups[0].Nodes = []string{"customer"}
	return a
}

func checkText(t *testing.T, text string, wanted map[string]bool) {
	t.Helper()
	for part, isWanted := range wanted {
		if strings.Contains(text, part) != isWanted {
			t.Errorf("%q should be there: %v\n%s", part, isWanted, text)
		}
	}
}

// updateAndDelete is a race in which an update of the first row is held up while some row is deleted.
func updateAndDelete(deleted string) *artifact.Artifact {
	var l tale
	put := l.beginStep("PUT /apps/1")
	l.sqlite(put, "SELECT * FROM users", "auth.go:3")
	l.sqlite(put, "SELECT * FROM apps WHERE id = '1'", "api.go:7")
	l.hold(put, "api.go:9")
	remove := l.beginStep("DELETE /apps/1")
	l.sqlite(remove, "SELECT * FROM users", "auth.go:3")
	l.sqlite(remove, "DELETE FROM apps WHERE id = '"+deleted+"'", "db/apps.go:4 api.go:20")
	l.endStep(remove)
	l.wait(time.Second)
	l.sqlite(put, "INSERT INTO apps ("+strings.Repeat("column, ", 9)+"id) VALUES ('1')", "api.go:9")
	l.endStep(put)
	return l.blame("PUT /apps/1 and DELETE /apps/1 are serial", "the message")
}

func TestStoryOfAPair(t *testing.T) {
	const want = `
PUT     PUT /apps/1
PUT     SELECT * FROM apps WHERE id = '1' [stale after the change by DELETE]  api.go:7
PUT     is held up before the statement                                       api.go:9
DELETE  DELETE /apps/1
DELETE  DELETE FROM apps WHERE id = '1' [committed]           db/apps.go:4 < api.go:20
DELETE  gets 200 OK
PUT     INSERT INTO apps (…) VALUES ('1') [committed]                         api.go:9
PUT     gets 200 OK
        left out: 2 other calls`
	if got := "\n" + strings.Join(timeline.Story(updateAndDelete("1")), "\n"); got != want {
		t.Errorf("the story is%s\nwant%s", got, want)
	}
	checkText(t, words(timeline.Story(updateAndDelete("2"))), map[string]bool{"DELETE FROM": true, "stale": false})

	diagram, err := timeline.Mermaid(updateAndDelete("1"), 0)
	if err != nil {
		t.Fatal(err)
	}
	checkText(t, string(diagram), map[string]bool{"p1 as app<br/>PUT": true, "over p2: DELETE FROM": true, "the message": true})
}

func TestStoryOfAPairWithAJob(t *testing.T) {
	var l tale
	worker := fact.Goroutine{Number: 5, Started: "job.go:1"}
	l.endStep(l.beginStep("POST /apps"))
	l.goroutine = worker
	l.sqlite(fact.Task{}, "SELECT * FROM apps", "job.go:7")
	l.hold(fact.Task{}, "job.go:9")
	l.goroutine = fact.Goroutine{}
	remove := l.beginStep("DELETE /apps")
	l.sqlite(remove, "DELETE FROM apps", "api.go:20")
	l.endStep(remove)
	l.wait(time.Second)
	l.goroutine = worker
	l.sqlite(fact.Task{}, "INSERT INTO mails", "job.go:9")
	checkText(t, words(timeline.Story(l.blame("POST /apps and DELETE /apps are serial", ""))), map[string]bool{
		"job is goroutine 5 (job.go:1) of app": true,
		"job SELECT * FROM apps [stale":        true,
		"job is held up":                       true,
		"job INSERT INTO mails":                true,
	})
}

func TestStoryOfAStep(t *testing.T) {
	for message, needsRestart := range map[string]bool{"restarts is wrong": false, "restarted with SIGTERM": true} {
		var l tale
		l.boot("app", 1)
		l.sqlite(fact.Task{}, "DELETE FROM paid", "db.go:8")
		pay := l.beginStep("POST /pay")
		trip := fact.RoundTrip{Call: l.call(pay, "pay.go:2"), Peer: "bank", Text: "POST /charges", Status: "201 Created"}
		l.say("app", "go/turns", fact.RoundTrips.Attr([]fact.RoundTrip{trip}))
		l.sqlite(pay, "INSERT INTO paid", "db.go:1 db.go:5 pay.go:3")
		l.endStep(pay)
		l.crash("app", true)
		l.sqlite(fact.Task{}, "DELETE FROM paid", "db.go:8")
		l.sqlite(fact.Task{}, "SELECT * FROM versions", "db.go:9")
		l.say("", "fault/quiet")
		checkText(t, words(timeline.Story(l.blame("POST /pay is kept", message))), map[string]bool{
			"app → bank POST /charges (pay.go:2) → 201 Created":     true,
			"app INSERT INTO paid (db.go:1 < pay.go:3) [committed]": true,

			"client → app":  true,
			"customer":      false,
			"is kept":       false,
			"DELETE FROM":   true,
			"versions":      false,
			"journal":       false,
			message:         false,
			"shutting down": needsRestart,
		})
	}
}

func TestStoryOfTwoStepsInOneEvent(t *testing.T) {
	var l tale
	senders := []fact.Goroutine{{Number: 7, Started: "call.go:1"}, {Number: 8, Started: "call.go:1"}}
	l.say("customer", "op/invoke", num("op", 1), str("function", "PUT /a"))
	l.also("customer", "op/invoke", num("op", 2), str("function", "DELETE /a"))
	l.also("customer", "go/turns", fact.Ran.Attr(senders))
	for i, request := range []string{"PUT /a", "DELETE /a"} {
		l.goroutine = senders[i]
		l.send("customer", "app", request)
	}
	story := words(timeline.Story(l.blame("PUT /a and DELETE /a are serial", "")))
	checkText(t, story, map[string]bool{"PUT PUT /a": true, "DELETE DELETE /a": true, "calls": false})
}

func TestStoryHasTheReadThatFillsACache(t *testing.T) {
	var l tale
	for _, read := range []string{"apps", "users"} {
		l.say("customer", "op/look", str("read", read))
		l.send("customer", "app", "GET /"+read)
		l.send("app", "customer", "200 OK to GET /"+read)
	}
	l.endStep(l.beginStep("POST /apps"))
	story := words(timeline.Story(l.blame("POST /apps leaves no stale cache", "apps is old")))
	checkText(t, story, map[string]bool{"GET /apps": true, "GET /users": false})
}

func TestStoryOfAHeldResult(t *testing.T) {
	for result, isStale := range map[string]bool{"id=1, owner=2": true, "id=2, owner=1": false} {
		var l tale
		l.endStep(l.beginStep("POST /apps"))
		l.goroutine = fact.Goroutine{Number: 5, Started: "job.go:1"}
		l.sqlite(fact.Task{}, "SELECT * FROM apps WHERE name = 'x' → "+result, "job.go:7")
		l.hold(fact.Task{}, "job.go:7")
		hold := &l.records[len(l.records)-1]
		hold.Attrs = append(hold.Attrs, str("after", "true"))
		remove := l.beginStep("DELETE /apps")
		l.sqlite(remove, "DELETE FROM apps WHERE id = '1'", "api.go:20")
		l.endStep(remove)
		l.sqlite(fact.Task{}, "UPDATE apps SET "+strings.Repeat("other=0,", 12)+"in_stock=9,last=0", "job.go:9")
		story := words(timeline.Story(l.blame("POST /apps and DELETE /apps are serial", "inStock is wrong")))
		checkText(t, story, map[string]bool{"job is held up after": true, "SET …,in_stock=9": true, "stale": isStale})
	}
}

func TestStoryOfASharedTransaction(t *testing.T) {
	for second, isShared := range map[int]bool{1: true, 2: false} {
		var l tale
		put, get := l.beginStep("PUT /a"), l.beginStep("GET /a")
		l.say("app", "go/turns", fact.Statements.Attr([]fact.Statement{
			{Call: l.call(put, "db.go:1"), Transaction: 1, Text: "BEGIN", Brief: "BEGIN"},
			{Call: l.call(get, "db.go:2"), Transaction: second, Brief: "SELECT 1"},
		}))
		checkText(t, words(timeline.Story(l.blame("PUT /a and GET /a are serial", ""))), map[string]bool{
			"PUT T1: BEGIN db.go:1 GET T1: SELECT 1 [not committed; in the other request's": isShared,
		})
	}
}

// Behind a published port, a handler sees only the connection of the relay.
func TestRequestBehindARelayIsNoJob(t *testing.T) {
	var l tale
	put := l.beginStep("PUT /apps/1")
	put.Connection.Dialer = "app"
	l.sqlite(put, "SELECT * FROM apps", "api.go:7")
	l.hold(put, "api.go:9")
	remove := l.beginStep("DELETE /apps/1")
	l.sqlite(remove, "DELETE FROM apps", "api.go:20")
	l.endStep(remove)
	l.wait(time.Second)
	l.say("", "timer")
	l.sqlite(put, "INSERT INTO apps", "api.go:9")
	story := words(timeline.Story(l.blame("PUT /apps/1 and DELETE /apps/1 are serial", "")))
	checkText(t, story, map[string]bool{"PUT is held up": true, "PUT INSERT": true, "job": false})
}
