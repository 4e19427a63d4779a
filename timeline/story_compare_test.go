package timeline_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
	"github.com/hmdsefi/faultline/timeline"
)

// compared tells a run with a kill, and compares it with the same run without the kill.
func compared(message string, run func(l *tale, killed bool)) (story string, steps []artifact.Step) {
	failing, passing := &tale{shrunk: true}, &tale{}
	run(failing, true)
	run(passing, false)
	end := max(failing.now(), passing.now())
	for _, l := range []*tale{failing, passing} {
		l.wait(end - l.now())
		l.say("", "timer")
	}
	other := passing.artifact("", "")
	other.Report.Run.Time, other.Report.Failure = other.Report.Failure.Time, nil
	steps = timeline.StorySteps(failing.artifact("", message), timeline.StoryOptions{Passing: other, Without: "the kill"})
	return words(timeline.StoryLines(steps)), steps
}

// A worker marks its letters before it sends them. No request leads to any of its steps.
func TestStoryHasMissingWork(t *testing.T) {
	story, steps := compared("some letters are lost", func(l *tale, killed bool) {
		l.sql("1", "UPDATE letters SET taken = true", "20 rows", true)
		for i := range 20 {
			if l.wait(100 * time.Millisecond); i == 9 && killed {
				l.crash("app", true)
				break
			}
			l.command("app", "post", `"letter"`, "")
		}
		l.wait(5 * time.Second)
	})
	has(t, story, "it passes without the kill", "UPDATE letters SET taken = true [20 rows; committed]", `app → post "letter" [9 times since`,
		"kill on app", `- | without the kill, app sends 11 more requests to post: "letter"`, "!polls", "!+ |")
	a := &artifact.Report{Steps: steps, Failure: &artifact.Failure{}}
	diagram, err := timeline.Mermaid(artifact.InMemory(a, nil, nil, nil), 0)
	if err != nil {
		t.Fatal(err)
	}
	has(t, string(diagram), "- without the kill, app sends 11 more")
}

// A worker sends a mail before it records that. The jobs before and after are the same in both runs.
func TestStoryHasRepeatedWork(t *testing.T) {
	story, _ := compared("a mail arrived twice", func(l *tale, killed bool) {
		for job := range 30 {
			send := func() { l.command("app", "post", fmt.Sprintf("mail to user%d@x", job), "250 ok") }
			if send(); job == 7 && killed {
				l.crash("app", true)
				l.wait(time.Second)
				send()
			}
			l.sql("1", fmt.Sprint("UPDATE jobs SET done = true WHERE id = ", job), "1 row", true)
		}
	})
	has(t, story, "events that both runs have", "mail to user7@x [the last of 8 like it", "kill on app",
		"without the kill, app next sends to db: UPDATE jobs SET done = true WHERE id = 7", "+ | app → post mail to user7@x → 250 ok", "!user20")
}

// The same query is a poll if it goes on in both runs, and missing if the worker has stopped.
func TestStoryTellsPollsFromAWorkerThatStops(t *testing.T) {
	for stops, want := range map[bool][]string{
		false: {"app polls db every", "40 times: SELECT id FROM jobs [no rows]", "!without the kill, app"},
		true:  {"[no rows; 10 times since", "without the kill, app sends 30 more statements to db: SELECT id FROM jobs", "app still runs, but has sent no request", "!polls"},
	} {
		story, _ := compared("a job is not done", func(l *tale, killed bool) {
			for i := range 40 {
				if l.crash("app", killed && i == 10); killed && i == 10 && stops {
					return
				}
				l.wait(100 * time.Millisecond)
				l.sql("1", "SELECT id FROM jobs", "no rows", false)
			}
		})
		has(t, story, want...)
	}
}

// Times and random IDs are no difference. Another result is.
func TestStoryComparesResults(t *testing.T) {
	story, _ := compared("the task is gone", func(l *tale, killed bool) {
		l.command("app", "queue", "RPUSH tasks welcome", "1")
		l.crash("queue", killed)
		if killed {
			l.also("queue", "redis/lost", str("keys", "tasks"), fact.LostKeys.Attr(fact.KeyLoss{Named: []string{"tasks"}}))
		}
		for range 3 {
			l.command("app", "queue", fmt.Sprint("SET seen ", 946684800000+int64(len(l.records))), "OK")
		}
		l.command("app", "queue", "LLEN tasks", map[bool]string{true: "0", false: "1"}[killed])
	})
	has(t, story, "left out: 3 events that both runs have", "RPUSH tasks welcome → 1", "kill on queue: queue loses the key tasks",
		"+ | app → queue LLEN tasks → 0 [without the kill: 1]", "!SET seen")
}

// The story follows the waits from the client to the session of a process that is gone.
func TestStoryHasWhoWaitsForWhom(t *testing.T) {
	story, _ := compared("it does not answer", func(l *tale, killed bool) {
		l.command("app", "queue", "BRPOP tasks 0", "")
		l.sql("1", "SELECT pg_advisory_lock(7)", "1 row", false)
		l.crash("app", killed)
		l.command("worker", "queue", "BRPOP tasks 0", "")
		if l.send("c1", "app", "GET /"); killed {
			waiter := l.sql("2", "SELECT pg_advisory_lock(7)", "", false)
			l.say("db", "sql/wait", append(waiter, str("holder", "a session of app"), str("lock", "an advisory lock"), blockedBy("1"))...)
		} else {
			l.send("app", "c1", "200 OK to GET /")
		}
		l.wait(time.Second)
	})
	has(t, story, "SELECT pg_advisory_lock(7)", "kill on app", "[waits for an advisory lock held by a session of app]", "c1 still waits for app", "GET /",
		"app still waits for db", "a session of app has the lock; that process has crashed, and db has not noticed", "!waits for queue")
}

// A client whose operation has timed out waits no more.
func TestStoryHasNoWaitThatWasGivenUp(t *testing.T) {
	l := &tale{shrunk: true}
	l.say("c1", "op/invoke", num("op", 1), str("function", "get"), str("input", "k"))
	l.send("c1", "app", "GET /k")
	l.wait(time.Second)
	l.say("c1", "op/return", num("op", 1), str("status", "unknown"), str("output", "timeout"))
	l.wait(time.Second)
	l.say("", "timer")
	has(t, l.story("", "it does not answer"), "GET /k", "!still waits")
}

// A server that has timed out has closed its connection, and waits no more.
func TestStoryTellsWhenAServerHasGivenUp(t *testing.T) {
	l := &tale{shrunk: true}
	connection := func(kind string, id int64) {
		l.say("app", kind, str("from", "app"), str("to", "stock"), num("id", id), str("by", "program"))
	}
	ask := func(id int64) {
		connection("stream/open", id)
		l.connection = uint64(id)
		l.send("app", "stock", fmt.Sprint("GET /items/", id))
		l.wait(time.Second)
	}
	ask(1)
	connection("stream/close", 1)
	has(t, l.story("", "it does not answer"), "app no longer waits for stock", "GET /items/1", "!still waits")

	ask(2)
	l.say("", "timer")
	story := l.story("", "it does not answer")
	_, wait, _ := strings.Cut(story, "app still waits for stock")
	has(t, wait, "GET /items/2", "!GET /items/1")
	has(t, story, "!no longer waits")
}

func TestStorySaysOnceForWhomAStatementWaits(t *testing.T) {
	l := &tale{shrunk: true}
	l.sql("1", "LOCK items", "LOCK TABLE", false)
	waiter := l.sql("2", "SELECT * FROM items", "", false)
	for range 2 {
		l.say("db", "sql/wait", append(waiter, str("holder", "a session of app"), str("lock", "a lock on items"), blockedBy("1"))...)
	}
	l.wait(time.Second)
	l.say("", "timer")
	has(t, l.story("", "it does not answer"), "[waits for a lock on items held by a session of app]")
}

func TestStoryNamesARefusedAddress(t *testing.T) {
	l := &tale{shrunk: true}
	l.say("app", "stream/refuse", str("from", "app"), str("to", "app"), str("service", "127.0.0.1:5432"))
	has(t, l.story("app", "it does not start"), "connect to 127.0.0.1:5432 [refused")
}

// A statement that waits for a lock does not hold it.
func TestStoryTellsAQueueOfLocks(t *testing.T) {
	l := &tale{shrunk: true}
	l.sql("1", "LOCK items IN SHARE MODE", "LOCK TABLE", false)
	for i, text := range []string{"ALTER TABLE items", "SELECT * FROM items"} {
		waiter := l.sql(fmt.Sprint(i+2), text, "", false)
		l.say("db", "sql/wait", append(waiter, str("holder", "a session of app"), str("lock", "a lock on items"), blockedBy(fmt.Sprint(i+1)))...)
	}
	l.wait(time.Second)
	l.say("", "timer")
	has(t, l.story("", "it does not answer"), "ALTER TABLE items [waits for a lock on items held by", "SELECT * FROM items [waits for a lock on items behind",
		"blocks it while waiting for a lock on items")
}

// The key that matters is not among the first that a crash names.
func TestStoryNamesTheLostKeyThatMatters(t *testing.T) {
	story, _ := compared("the refund is gone", func(l *tale, killed bool) {
		l.command("app", "queue", "RPUSH refunds r", "1")
		for _, key := range []string{"a", "b", "c", "d"} {
			l.command("app", "queue", "TYPE "+key, "string")
		}
		if l.crash("queue", killed); killed {
			loss := fact.KeyLoss{Named: []string{"p0", "p1"}, Others: []string{"p2", "p3", "refunds"}}
			l.also("queue", "redis/lost", str("keys", "p0, p1 and 3 more"), fact.LostKeys.Attr(loss))
		}
		l.command("app", "queue", "LLEN refunds", map[bool]string{true: "0", false: "1"}[killed])
	})
	has(t, story, "RPUSH refunds r", "and 3 more; among them refunds", "!p2")
}

func TestStoryHasAStallDuringTheStart(t *testing.T) {
	l := &tale{shrunk: true, stored: t}
	l.say("n1", "node/boot", str("interleaving", "goroutine 1 of n1 stalls for 2ms at config.go:7"))
	has(t, l.story("", "m"), "stalls for 2ms at config.go:7")
}

func TestStoryFoldsRefusedConnections(t *testing.T) {
	l := &tale{shrunk: true}
	for id := range int64(3 * 6) {
		l.say("c1", "op/invoke", num("op", id), str("function", "get"), str("input", "k"))
		l.say("c1", "stream/refuse", str("from", "c1"), str("to", "app"), str("service", "80"))
		l.also("c1", "op/return", num("op", id), str("status", "unknown"), str("output", "connection refused"))
	}
	story := l.story("", "it does not answer")
	if has(t, story, "connect to port 80 [refused, so get(k) has no result; 18 times"); strings.Count(story, "refused") != 1 {
		t.Error(story)
	}
}

func TestStoryHasNoColorCodes(t *testing.T) {
	l := &tale{}
	l.say("n1", "timer")
	l.log("n1", 1, "\x1b[90m2026-01-01T00:00:00Z\x1b[0m "+strings.Repeat("\x1b[1;31mERROR\x1b[0m ", 20)+"the cause \uffff")
	has(t, l.story("", "m"), "n1 logs: ERROR ERROR", `the cause \u{ffff}`, "!x1b")
}

// crowd adds work of a node that no rule folds or prefers, so that a story has to choose.
func (t *tale) crowd(node string) {
	for _, word := range strings.Fields("one two three four five six seven eight nine ten eleven twelve") {
		t.command(node, "post", word, "ok")
		t.say(node, word)
	}
}

// What a fault has lost or made fail stays in the story, although much other work follows it.
func TestStoryKeepsLossesInACrowd(t *testing.T) {
	write := []kernel.Attr{str("file", "ledger"), num("off", 0), num("len", 5)}
	for want, run := range map[string]func(l *tale, isHit bool){
		"RPUSH tasks welcome": func(l *tale, isHit bool) {
			l.command("app", "queue", "RPUSH tasks welcome", "1")
			l.crowd("app")
			if l.crash("queue", isHit); isHit {
				l.also("queue", "redis/lost", str("keys", "tasks"), fact.LostKeys.Attr(fact.KeyLoss{Named: []string{"tasks"}}))
			}
		},
		"writes 5 bytes to ledger [not synced, lost]": func(l *tale, isHit bool) {
			l.say("app", "timer")
			l.say("app", "disk/write", write...)
			if l.crowd("app"); isHit {
				l.fault("f", "power-loss", "app")
				l.also("app", "node/power-loss")
				l.also("app", "disk/fate", append(write, str("op", "write"), str("outcome", "lost"))...)
				l.also("app", "disk/crash")
			}
		},
	} {
		story, _ := compared("something is gone", run)
		has(t, story, want)
	}

	l := &tale{}
	for i := range 7 { // too many for the story to have each
		l.fault(fmt.Sprint(i), "sync-fail", "app")
	}
	l.say("app", "disk/sync", str("file", "ledger"), str("outcome", "io"))
	l.crowd("app")
	has(t, l.story("", "something is gone"), "syncs ledger, which fails: io")
}

// blockedBy returns the fact of a statement that waits for a session of app.
func blockedBy(session string) kernel.Attr {
	return fact.Blockers.Attr([]fact.Session{{Client: "app", Name: session}})
}
