package timeline_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
)

// Another request changes things in the middle of the request that the failure names. The story has the change to
// what that request uses, and lacks the other changes.
func TestStoryHasRivals(t *testing.T) {
	for name, c := range map[string]struct {
		do                func(l *tale, text string)
		own, rival, other string
	}{
		"object": {
			func(l *tale, text string) { l.ask("app", "s3", text) },
			"PUT /blobs/ab", "DELETE /blobs/ab", "DELETE /blobs/cd",
		},
		"key": {
			func(l *tale, text string) { l.command("app", "cache", text, "OK") },
			"GET ab", "DEL ab", "DEL cd",
		},
		"row": {
			func(l *tale, text string) { l.sql(text, text, "1 row", true) },
			"INSERT INTO blobs VALUES ('ab')", "DELETE FROM blobs WHERE id = 'ab'", "DELETE FROM blobs WHERE id = 'cd'",
		},
		"file": {
			func(l *tale, text string) {
				verb, file, _ := strings.Cut(text, "s ")
				l.say("app", "disk/"+verb, str("file", file))
			},
			"opens ab", "removes ab", "removes cd",
		},
	} {
		t.Run(name, func(t *testing.T) {
			l := &tale{}
			l.say("c1", "timer")
			l.send("c1", "app", "PUT /photo-7")
			c.do(l, c.own)
			l.say("c1", "timer")
			l.send("c1", "app", "POST /tidy")
			c.do(l, c.other)
			c.do(l, c.rival)
			l.send("app", "c1", "200 OK to POST /tidy")
			l.send("app", "c1", "200 OK to PUT /photo-7")
			has(t, l.story("", "photo-7 is gone"), "PUT /photo-7", c.rival, "!"+c.other)
		})
	}
}

func TestStoryLeavesOutScratchFiles(t *testing.T) {
	l := &tale{shrunk: true}
	l.say("c1", "timer")
	l.send("c1", "n1", "POST /")
	for _, name := range []string{"ledger", "audit", "scratch"} {
		l.say("n1", "disk/open", str("file", name), str("created", "true"))
	}
	l.say("n1", "disk/remove", str("file", "scratch"))
	l.fault("f", "power-loss", "n1")
	for _, fate := range [][2]string{{"link", "ledger"}, {"link", "audit"}, {"link", "scratch"}, {"unlink", "scratch"}} {
		l.also("n1", "disk/fate", str("op", fate[0]), str("file", fate[1]), str("outcome", "lost"))
	}
	l.also("n1", "disk/crash")
	l.say("n1", "disk/open", str("file", "ledger"), str("outcome", "not-exist"))
	has(t, l.story("", "it is gone"), "loses unsynced changes to ledger, audit", "!scratch")
}

// A cleaner that removes another object in each round does work. A heartbeat does not.
func TestStoryTellsACleanerFromAHeartbeat(t *testing.T) {
	l := &tale{}
	for i := range 10 {
		l.ask("app", "s3", fmt.Sprint("DELETE /blobs/", 1000000+i))
		l.ask("app", "s3", "PUT /alive")
	}
	story := l.story("", "a blob is gone")
	if has(t, story, "10 times: PUT /alive"); strings.Count(story, "polls") != 1 {
		t.Errorf("the cleaner counts as a poll:\n%s", story)
	}
}

// Two withdrawals overlap at a server that keeps its balance in memory. Neither is recorded as an operation.
func TestStoryHasConcurrentRequests(t *testing.T) {
	l := &tale{shrunk: true}
	l.ask("c1", "bank", "POST /earlier")
	for _, request := range []string{"POST /withdraw?by=bob", "POST /withdraw?by=ann"} {
		l.say("c1", "timer")
		l.send("c1", "bank", request)
	}
	l.send("bank", "c1", "200 OK to POST /withdraw?by=bob")
	l.send("bank", "c1", "200 OK to POST /withdraw?by=ann")
	has(t, l.story("c1", "the account is overdrawn"), "by=bob", "by=ann", "!earlier")
}

// The story says that another goroutine has removed the file, and which call has then failed.
func TestStoryOfARemovedFile(t *testing.T) {
	l := &tale{}
	use := func(g fact.Goroutine, op string, more ...kernel.Attr) {
		l.say("app", "disk/"+op, append(more, str("file", "part"), fact.By.Attr(g))...)
	}
	l.say("c1", "timer")
	l.send("c1", "app", "PUT /photo")
	l.goroutine = firstHandler
	l.turns("app")
	use(firstHandler, "open", str("created", "true"))
	use(worker, "remove")
	use(firstHandler, "rename", str("to", "photo"), str("outcome", "not-exist"))
	l.send("app", "c1", "500 to PUT /photo")
	has(t, l.story("c1", "the upload has failed"), "creates part |", "removes part [by goroutine 2 (worker.go:3)]",
		"renames part to photo, which fails: not-exist")
}

func TestStoryCountsPollsWithOtherResults(t *testing.T) {
	l := &tale{}
	for i := range 10 {
		l.sql("1", "SELECT count(*) FROM beats", fmt.Sprint("count=", min(i, 3)), false)
	}
	has(t, l.story("", "m"), "7 times: SELECT count(*) FROM beats [and 3 more with another result]")
}
