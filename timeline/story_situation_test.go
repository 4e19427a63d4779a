package timeline_test

import (
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
	"github.com/hmdsefi/faultline/timeline"
)

// clusterStory returns the story of a script for the servers n1, n2, n3 and db, and the client c1. Its commands are
// separated by semicolons. The failure is a final check with that message.
func clusterStory(script, message string) string {
	t := &tale{shrunk: true}
	for command := range strings.SplitSeq(script, ";") {
		verb, rest, _ := strings.Cut(strings.TrimSpace(command), " ")
		node, text, _ := strings.Cut(rest, " ")
		switch verb {
		case "gain", "lose":
			t.say(node, "timer", fact.Roles.Attr([]fact.RoleChange{{Node: node, Role: text, Has: verb == "gain"}}))
		case "log":
			t.say(node, "timer")
			t.log(node, 1, text)
		case "ask":
			t.ask("c1", node, text)
		case "look":
			attrs := []kernel.Attr{str("read", "GET /color")}
			if node != "n1" {
				attrs = append(attrs, fact.Replica.Attr(node+":80"))
			}
			t.say("c1", "op/look", attrs...)
			t.send("c1", node, "GET /color")
			t.send(node, "c1", text+" to GET /color")
		case "crash":
			t.crash(node, true)
		case "heal":
			t.say("", "fault/end", str("fault", "f"))
		default:
			t.fault("f", verb, rest)
		}
	}
	t.say("c1", "timer")
	a := t.artifact("c1", message)
	a.Report.Groups = append(a.Report.Groups, artifact.Group{Name: "servers", Nodes: []string{"n1", "n2", "n3", "db"}})
	return words(timeline.Story(a))
}

func TestStoryNamesSituation(t *testing.T) {
	const election = "log n1 campaigns in term 1; log n1 wins term 1; log n1 pings n2; log n1 pings n3; log n2 hello; log n1 hello;" +
		"isolate n1; log n3 campaigns in term 2; log n2 campaigns in term 2; log n2 wins term 2; log n2 pings n3;" +
		"log n2 hello; log n2 is idle; log n2 is bored"
	for _, c := range []struct{ name, script, has, lacks string }{
		{
			name:   "a failover",
			script: "gain n3 leader; lose n3 leader; gain n1 leader; isolate n1; gain n2 leader; heal; lose n1 leader",
			has:    "the leader n1 is cut off, n2 takes over, n1 returns",
			lacks:  "n3 becomes leader",
		},
		{name: "the steps of a role", script: "gain n1 leader; isolate n1; gain n2 leader", has: "n2 becomes leader", lacks: "returns"},
		{name: "a restart", script: "gain n1 leader; crash n1; gain n2 leader", has: "the leader n1 is killed, n1 returns, n2 takes over"},
		{name: "a client on the same side", script: "partition c1 n1", has: "n1 is cut off together with c1"},
		{name: "the minority", script: "gain n1 leader; partition n2 n3", has: "the leader n1 is cut off"},
		{
			name:   "a role that most servers have",
			script: "gain n1 voter; gain n2 voter; gain n3 voter; pause n1; lose n2 voter; gain n2 voter",
			lacks:  "voter",
		},
		{name: "clients that move", script: "ask n1 PUT /a; ask n3 GET /a; pause n1; ask n3 GET /a; ask n2 PUT /b", has: "n1 is paused, n2 takes over the clients"},
		{name: "clients that use every replica", script: "ask n1 PUT /a; ask n2 PUT /b; pause n1; ask n2 PUT /c", lacks: "is paused"},
		{name: "clients that move after the heal", script: "ask n1 PUT /a; isolate n1; heal; ask n2 PUT /b", has: "n1 is cut off, n1 returns", lacks: "takes over"},
		{name: "a server without replicas", script: "ask db PUT /a; isolate db; ask n2 PUT /b", lacks: "cut off"},
		{name: "a line that passes to a peer", script: election, has: "n2 logs: wins term 2", lacks: "n2 logs: pings"},
		{name: "a frequent line", script: "isolate n1; log n2 steps down" + strings.Repeat("; log n2 cannot reach n1", 6), has: "steps down", lacks: "cannot reach"},
		{name: "a frequent line after the heal", script: "isolate n1; heal" + strings.Repeat("; log n1 rejects entry 7", 6), has: "rejects entry 7"},
	} {
		story := clusterStory(c.script, "wrong")
		if !strings.Contains(story, c.has) || c.lacks != "" && strings.Contains(story, c.lacks) {
			t.Errorf("%s: want %q and not %q in: %s", c.name, c.has, c.lacks, story)
		}
	}
}

func TestStoryShowsWrongReplica(t *testing.T) {
	const reads = "look n1 200 OK; look n2 200 OK; look n3 "
	for _, c := range []struct{ script, message, want string }{
		{reads + "200 OK", "on n2:80, color in GET /color is red", "n2"},
		{reads + "200 OK", "color in GET /color is red", "n1"},
		{reads + "503 Service Unavailable", "GET /color fails", "n3"},
	} {
		story := clusterStory(c.script, c.message)
		if !strings.Contains(story, "c1 → "+c.want+" GET /color") || strings.Count(story, "c1 → ") != 1 {
			t.Errorf("%s: want only the read of %s in: %s", c.message, c.want, story)
		}
	}
}

func TestFailureTakesOneLine(t *testing.T) {
	r := &kernel.Record{Kind: "fail", Attrs: []kernel.Attr{str("kind", "user"), str("check", "c"), str("message", "wrong\n  because")}}
	if got, want := timeline.Describe(r), `FAILED: check "c": wrong; because`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
