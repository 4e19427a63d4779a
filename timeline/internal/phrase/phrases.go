package phrase

import (
	"strings"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
)

// Phrases returns how a record is told in both styles: terse, for columns in which its
// node and time stand before it, and as a sentence. It is the one place for the words of
// each kind of record. An empty phrase lists the attributes.
func Phrases(r *kernel.Record) (terse, sentence string) {
	if p, ok := fixedPhrases[r.Kind]; ok {
		return p.terse, p.sentence
	}
	switch module, _, _ := strings.Cut(r.Kind, "/"); module {
	case "disk":
		return diskPhrases(r)
	case "sql":
		terse = "replies[: {result}]"
		if event, ok := sqlEvents[r.Kind]; ok {
			terse = "{client}[, transaction {transaction}]: " + event
		}
		return terse, "{@node}: " + terse
	}
	switch r.Kind {
	case "op/invoke":
		if IsNil(r, "input") {
			return "op {op}: {function}()", "{@node} calls {function}(), operation {op}"
		}
		return "op {op}: {function}({input})", "{@node} calls {function}({input}), operation {op}"
	case "fault/fire":
		if Attr(r, "kind") == string(fault.OneWay) && Attr(r, "nodes") != "" {
			return "FAULT {@hit}{* fault kind nodes peers}", "the fault {@fault} cuts what {nodes} sends[ to {peers}][ for {for}]"
		}
		return "FAULT {@hit}{* fault kind nodes peers}", "the fault {@fault}[ hits {nodes}][ for {for}]"
	case "redis/lost":
		lost := "loses the key {keys}[, and the latest changes to {older}]"
		switch keys := Attr(r, "keys"); {
		case keys == "":
			lost = "loses the latest changes to {older}"
		case strings.Contains(keys, ", "):
			lost = strings.Replace(lost, "key ", "keys ", 1)
		}
		return lost, "{@node} " + lost
	case "go/turns":
		switch {
		case Interleaves(r):
			return "{@interleaving}", "{interleaving}"
		case Attr(r, "goroutines") != "":
			return "goroutines run: {goroutines}", "goroutines of {@node} run: {goroutines}"
		}
	case "fail":
		if Attr(r, "kind") == Attr(r, "check") { // no check of the user, such as a data race
			return "FAILED: {kind}: {message}", "the run fails ({kind}): {message}"
		}
		if Attr(r, "kind") == "user" { // World.Fail was called
			return `FAILED: check "{check}": {message}`, `check "{check}" fails: {message}`
		}
		return `FAILED: {kind} "{check}": {message}`, `{kind} "{check}" fails: {message}`
	}
	return "", ""
}

// fixedPhrases are the phrases that depend only on the kind of a record.
var fixedPhrases = map[string]struct{ terse, sentence string }{
	"node/boot":       {"STARTED, boot {@boot}", "{@node} starts (boot {@boot})"},
	"node/kill":       {"KILLED", "{@node} is killed"},
	"node/power-loss": {"POWER LOST", "{@node} loses power"},
	"node/pause":      {"PAUSED", "{@node} is paused"},
	"node/resume":     {"RESUMED", "{@node} resumes"},

	"op/attempt": {"op {op}: tries {target}", "{@node} tries {target} for operation {op}"},
	"op/act":     {"{act}", "{@node} {act}"},
	"op/look":    {"checks {read}", "{@node} checks the state with {read}"},
	"op/return":  {"op {op}: {status}[, {output}]", "operation {op} of {@node} ends: {status}[, {output}]"},

	"inert": {terse: "no effect: {what}{* what}"},
	"point": {"point {name}", "{@node} reaches the point {name}"},
	"proc":  {"proc {name}", "the proc {name} of {@node} runs"},
	"timer": {sentence: "a timer of {@node} fires"},

	"net/send":    {"→ {to} {@message}[: {http}]", "{@node} sends {@what} to {to}[: {content}]"},
	"net/deliver": {"← {from} {@copy}{@message}[ after {took}][: {http}]", "{@node} receives {@copy}{@what} from {from}[, sent {took} before][: {content}]"},
	"net/drop":    {"✗ {from}→{to} {@message}[ ({http})] dropped[: {reason}]", "{@what} from {from} to {to} is lost[ ({reason})]"},
	"net/dup":     {"→ {to} {@message}[ ({http})] a second time", "{@what} from {@node} to {to} is delivered once more"},
	"net/delay":   {"→ {to} {@message}[ ({http})] delayed[ by {by}]", "{@what} from {@node} to {to} is held up[ by {by}]"},
	"net/corrupt": {"→ {to} {@message} corrupted[; bits: {bits}]", "{@a message} from {@node} to {to} is corrupted[ ({bits} bits)]"},
	"net/cut":     {"network: {what}", "the network is cut: {what}"},
	"net/clog":    {"network: {what}", "the network stalls: {what}"},
	"net/aim":     {"network: {what}", "messages are aimed at: {what}"},
	"net/degrade": {"network: {what}", "the network gets worse: {what}"},
	"net/heal":    {"network: effect {effect} is over[; messages met: {met}]", "network effect {effect} is over[, having met {met} messages]"},

	"fault/end":   {"end of {kind}[ on {nodes}]", "the fault {@fault} is over[ on {nodes}]"},
	"fault/skip":  {"fault {kind}[ on {nodes}] skipped[: {why}]", "the fault {@fault} does not happen[ ({why})]"},
	"fault/quiet": {"QUIET: no more faults, everything is healed and started", "the quiet phase begins: everything is healed and started"},

	"stream/trouble":     {terse: "connections: {what}"},
	"stream/open":        {terse: "{@connection} OPEN[ after {took}]"},
	"stream/accept":      {terse: "{@connection} accepted"},
	"stream/refuse":      {terse: "{@connection} REFUSED[ after {took}]"},
	"stream/close-write": {terse: "{@connection} has no more to write"},
	"stream/close":       {terse: "{@connection} CLOSED[ by {by}]{@left}"},
	"stream/reset":       {terse: "{@connection} RESET[ by {by}]{@left}"},
	"stream/timeout":     {terse: "{@connection} TIMED OUT{@left}"},
	"stream/lost":        {terse: "{@connection} LOST[ by {by}]{@left}"},
	"stream/short":       {terse: "{@connection} {what} cut short: {moved} of {@of bytes}"},
	"stream/deadline":    {terse: "{@connection} deadline passed[: {what}]"},

	"go/exit":          {"EXITS with code {code}", "the program of {@node} exits with code {code}"},
	"go/signal":        {"SIGNAL: {signal}", "the program of {@node} gets a signal: {signal}"},
	"dns/fail":         {"lookup of {name} FAILS", "a lookup of {name} fails on {@node}"},
	"dns/hang":         {"lookup of {name} HANGS", "a lookup of {name} gets no response on {@node}"},
	"dns/stale":        {"lookup of {name} is STALE", "a lookup of {name} gives {@node} an old address"},
	"dns/move":         {"MOVES to {address}", "{@node} gets the new address {address}"},
	"go/upgrade":       {"gets the new release", "{@node} gets the new release"},
	"go/grace-expired": {"still runs {grace} after SIGTERM", "the program of {@node} still runs {grace} after SIGTERM"},
	"smtp/message":     {"accepts the mail \"{subject}\" to {to}", "{@node} accepts the mail \"{subject}\" to {to}"},
	"socket/refused":   {"REFUSED, {why}", "{@node} is refused a call, {why}"},
	"socket/deadline":  {"{what} waited until its deadline", "a {what} of {@node} has waited until its deadline"},
	"file/refused":     {"REFUSED, not simulated: system call {call}", "{@node} is refused the system call {call}, which is not simulated"},
}

// IsNil reports whether an attribute is nil as package fmt prints it.
func IsNil(r *kernel.Record, key string) bool {
	a, ok := r.Get(key)
	return ok && a.Text == "<nil>"
}

// sqlEvents say what happens in the session of a client. Other records of a database are replies.
var sqlEvents = map[string]string{
	"sql/statement": "{text}",
	"sql/wait":      "waits for a lock[ held by {holder}]",
	"sql/commit":    "is committed",
	"sql/error":     "ERROR: {text}",
}

// diskOperations say what a node does with a file.
var diskOperations = map[string]string{
	"disk/write":    "writes {@bytes} to {file}[ at {off}]",
	"disk/append":   "writes {@bytes} to {file}[ at {off}]",
	"disk/read":     "reads {@bytes} of {file}[ at {off}]",
	"disk/sync":     "has synced {file}[ (operations: {len})]",
	"disk/sync-dir": "has synced the directory {file}[ (operations: {len})]",
	"disk/open":     "opens {file}",
	"disk/close":    "closes {file}",
	"disk/stat":     "looks for {file}",
	"disk/mkdir":    "makes the directory {file}",
	"disk/read-dir": "lists the directory {file}",
	"disk/rename":   "renames {file} to {to}",
	"disk/link":     "links {file} to {to}",
	"disk/remove":   "removes {file}",
	"disk/truncate": "sets the size of {file} to {size}",
	"disk/allocate": "sets the size of {file} to {size}",
}

// Empties reports whether a record is an open that truncates its file.
func Empties(r *kernel.Record) bool {
	emptied, _ := fact.Emptied.Of(r)
	return emptied
}

// diskPhrases tells an operation on a file. Both styles have the same words.
func diskPhrases(r *kernel.Record) (terse, sentence string) {
	switch r.Kind {
	case "disk/fate":
		length := ""
		if Attr(r, "len") != "" {
			length = ", {@bytes}"
		}
		return "power loss: {op} on {file}[ to {to}]" + length + " is {outcome}", "what the power loss makes of operation {op} on {file}[ to {to}]" + length + ": {outcome}"
	case "disk/crash":
		return "disk:[ {kept} kept][ {lost} lost][ {torn} torn]",
			"the power loss leaves on the disk of {@node}: {kept} operations kept, {lost} lost, {torn} torn"
	case "disk/corrupt":
		if Attr(r, "bit") != "" {
			return "disk: a bit of {file} flips, at {off}", "a bit of {file} on the disk of {@node} flips, at {off}"
		}
	}
	did, ok := diskOperations[r.Kind]
	if !ok {
		return "disk {@operation}{* digest}", ""
	}
	switch failed := Attr(r, "outcome") != ""; {
	case r.Kind == "disk/open" && Attr(r, "created") != "":
		did = "creates {file}"
	case Empties(r):
		did = "opens and truncates {file}"
	case r.Kind == "disk/sync" && failed:
		did = "syncs {file}[ (operations: {len})]"
	case r.Kind == "disk/sync-dir" && failed:
		did = "syncs the directory {file}[ (operations: {len})]"
	}
	did += "[, which fails: {outcome}][ ({by})]"
	return did, "{@node} " + did
}

// Routine reports whether records of a kind only note that something ran.
func Routine(kind string) bool {
	switch kind {
	case "timer", "proc", "call", "enter", "inert", "go/turns":
		return true
	}
	return false
}

// The node that sends the steps and the reads of a scenario has one name in traces and pins, and
// another in stories.
const (
	ScenarioClient = "customer"
	ShownClient    = "client"
)
