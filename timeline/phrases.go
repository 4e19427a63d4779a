package timeline

import (
	"strings"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/kernel"
)

// phrases returns how a record is told in both styles: terse, for columns in which its
// node and time stand before it, and as a sentence. It is the one place for the words of
// each kind of record. An empty phrase lists the attributes.
func phrases(r *kernel.Record) (terse, sentence string) {
	module, _, _ := strings.Cut(r.Kind, "/")
	switch module {
	case "net":
		return networkPhrases(r.Kind)
	case "stream":
		return streamPhrase(r.Kind), ""
	case "disk":
		return diskPhrases(r)
	case "go", "socket", "file", "dns":
		return programPhrases(r)
	case "sql":
		return sqlPhrases(r.Kind)
	case "fault":
		return faultPhrases(r)
	}
	switch r.Kind {
	case "node/boot":
		return "STARTED, boot {@boot}", "{@node} starts (boot {@boot})"
	case "node/kill":
		return "KILLED", "{@node} is killed"
	case "node/power-loss":
		return "POWER LOST", "{@node} loses power"
	case "node/pause":
		return "PAUSED", "{@node} is paused"
	case "node/resume":
		return "RESUMED", "{@node} resumes"
	case "op/invoke":
		if isNil(r, "input") {
			return "op {op}: {function}()", "{@node} calls {function}(), operation {op}"
		}
		return "op {op}: {function}({input})", "{@node} calls {function}({input}), operation {op}"
	case "op/attempt":
		return "op {op}: tries {target}", "{@node} tries {target} for operation {op}"
	case "op/return":
		return "op {op}: {status}[, {output}]", "operation {op} of {@node} ends: {status}[, {output}]"
	case "fail":
		if get(r, "kind") == get(r, "check") { // no check of the user, such as a data race
			return "FAILED: {kind}: {message}", "the run fails ({kind}): {message}"
		}
		if get(r, "kind") == "user" { // World.Fail was called
			return `FAILED: check "{check}": {message}`, `check "{check}" fails: {message}`
		}
		return `FAILED: {kind} "{check}": {message}`, `{kind} "{check}" fails: {message}`
	case "inert":
		return "no effect: {what}{* what}", ""
	case "point":
		return "point {name}", "{@node} reaches the point {name}"
	case "proc":
		return "proc {name}", "the proc {name} of {@node} runs"
	case "timer":
		return "", "a timer of {@node} fires"
	}
	return "", ""
}

// isNil reports whether an attribute is nil as package fmt prints it.
func isNil(r *kernel.Record, key string) bool {
	a, ok := r.Get(key)
	return ok && a.Text == "<nil>"
}

func networkPhrases(kind string) (terse, sentence string) {
	switch kind {
	case "net/send":
		return "→ {to} {@message}[: {http}]", "{@node} sends {@what} to {to}[: {content}]"
	case "net/deliver":
		return "← {from} {@copy}{@message}[ after {took}][: {http}]", "{@node} receives {@copy}{@what} from {from}[, sent {took} before][: {content}]"
	case "net/drop":
		return "✗ {from}→{to} {@message}[ ({http})] dropped[: {reason}]", "{@what} from {from} to {to} is lost[ ({reason})]"
	case "net/dup":
		return "→ {to} {@message}[ ({http})] a second time", "{@what} from {@node} to {to} is delivered once more"
	case "net/delay":
		return "→ {to} {@message}[ ({http})] delayed[ by {by}]", "{@what} from {@node} to {to} is held up[ by {by}]"
	case "net/corrupt":
		return "→ {to} {@message} corrupted[; bits: {bits}]", "{@a message} from {@node} to {to} is corrupted[ ({bits} bits)]"
	case "net/cut":
		return "network: {what}", "the network is cut: {what}"
	case "net/clog":
		return "network: {what}", "the network stalls: {what}"
	case "net/aim":
		return "network: {what}", "messages are aimed at: {what}"
	case "net/degrade":
		return "network: {what}", "the network gets worse: {what}"
	case "net/heal":
		return "network: effect {effect} is over[; messages met: {met}]", "network effect {effect} is over[, having met {met} messages]"
	}
	return "", ""
}

func sqlPhrases(kind string) (terse, sentence string) {
	const who = "{client}[, transaction {transaction}]"
	switch kind {
	case "sql/statement":
		terse = who + ": {text}"
	case "sql/wait":
		terse = who + ": waits for a lock[ held by {holder}]"
	case "sql/commit":
		terse = who + ": is committed"
	case "sql/error":
		terse = who + ": ERROR: {text}"
	default:
		terse = "replies"
	}
	return terse, "{@node}: " + terse
}

func faultPhrases(r *kernel.Record) (terse, sentence string) {
	switch r.Kind {
	case "fault/fire":
		if get(r, "kind") == string(fault.OneWay) && get(r, "nodes") != "" {
			return "FAULT {@hit}{* fault kind nodes peers}", "the fault {@fault} cuts what {nodes} sends[ to {peers}][ for {for}]"
		}
		return "FAULT {@hit}{* fault kind nodes peers}", "the fault {@fault}[ hits {nodes}][ for {for}]"
	case "fault/end":
		return "end of {kind}[ on {nodes}]", "the fault {@fault} is over[ on {nodes}]"
	case "fault/skip":
		return "fault {kind}[ on {nodes}] skipped[: {why}]", "the fault {@fault} does not happen[ ({why})]"
	case "fault/quiet":
		return "QUIET: no more faults, everything is healed and started", "the quiet phase begins: everything is healed and started"
	}
	return "", ""
}

func streamPhrase(kind string) string {
	switch kind {
	case "stream/trouble":
		return "connections: {what}"
	case "stream/open":
		return "{@connection} OPEN[ after {took}]"
	case "stream/accept":
		return "{@connection} accepted"
	case "stream/refuse":
		return "{@connection} REFUSED[ after {took}]"
	case "stream/close-write":
		return "{@connection} has no more to write"
	case "stream/close":
		return "{@connection} CLOSED[ by {by}]{@left}"
	case "stream/reset":
		return "{@connection} RESET[ by {by}]{@left}"
	case "stream/timeout":
		return "{@connection} TIMED OUT{@left}"
	case "stream/lost":
		return "{@connection} LOST[ by {by}]{@left}"
	case "stream/short":
		return "{@connection} {what} cut short: {moved} of {@of bytes}"
	case "stream/deadline":
		return "{@connection} deadline passed[: {what}]"
	}
	return ""
}

// diskPhrases tells an operation on a file. Both styles have the same words.
func diskPhrases(r *kernel.Record) (terse, sentence string) {
	did := ""
	switch r.Kind {
	case "disk/write", "disk/append":
		did = "writes {@bytes} to {file}[ at {off}]"
	case "disk/read":
		did = "reads {@bytes} of {file}[ at {off}]"
	case "disk/sync":
		did = "has synced {file}[ (operations: {len})]"
	case "disk/sync-dir":
		did = "has synced the directory {file}[ (operations: {len})]"
	case "disk/open":
		did = "opens {file}"
		if get(r, "created") != "" {
			did = "creates {file}"
		}
	case "disk/close":
		did = "closes {file}"
	case "disk/stat":
		did = "looks for {file}"
	case "disk/mkdir":
		did = "makes the directory {file}"
	case "disk/read-dir":
		did = "lists the directory {file}"
	case "disk/rename":
		did = "renames {file} to {to}"
	case "disk/link":
		did = "links {file} to {to}"
	case "disk/remove":
		did = "removes {file}"
	case "disk/truncate", "disk/allocate":
		did = "sets the size of {file} to {size}"
	case "disk/fate":
		length := ""
		if get(r, "len") != "" {
			length = ", {@bytes}"
		}
		return "power loss: {op} on {file}[ to {to}]" + length + " is {outcome}", "what the power loss makes of operation {op} on {file}[ to {to}]" + length + ": {outcome}"
	case "disk/crash":
		return "disk:[ {kept} kept][ {lost} lost][ {torn} torn]",
			"the power loss leaves on the disk of {@node}: {kept} operations kept, {lost} lost, {torn} torn"
	case "disk/corrupt":
		if get(r, "bit") != "" {
			return "disk: a bit of {file} flips, at {off}", "a bit of {file} on the disk of {@node} flips, at {off}"
		}
		return "disk {@operation}{* digest}", ""
	default:
		return "disk {@operation}{* digest}", ""
	}
	did += "[, which fails: {outcome}][ ({by})]"
	return did, "{@node} " + did
}

// programPhrases tells what only ordinary Go programs do.
func programPhrases(r *kernel.Record) (terse, sentence string) {
	switch r.Kind {
	case "go/turns":
		switch {
		case interleaves(r):
			return "{@interleaving}", "{interleaving}"
		case get(r, "goroutines") != "":
			return "goroutines run: {goroutines}", "goroutines of {@node} run: {goroutines}"
		}
	case "go/exit":
		return "EXITS with code {code}", "the program of {@node} exits with code {code}"
	case "go/signal":
		return "SIGNAL: {signal}", "the program of {@node} gets a signal: {signal}"
	case "dns/fail":
		return "lookup of {name} FAILS", "a lookup of {name} fails on {@node}"
	case "dns/hang":
		return "lookup of {name} HANGS", "a lookup of {name} gets no answer on {@node}"
	case "dns/stale":
		return "lookup of {name} is STALE", "a lookup of {name} gives {@node} an old address"
	case "dns/move":
		return "MOVES to {address}", "{@node} gets the new address {address}"
	case "go/grace-expired":
		return "still runs {grace} after SIGTERM", "the program of {@node} still runs {grace} after SIGTERM"
	case "socket/refused":
		return "REFUSED, {why}", "{@node} is refused a call, {why}"
	case "socket/deadline":
		return "{what} waited until its deadline", "a {what} of {@node} has waited until its deadline"
	case "file/refused":
		return "REFUSED, not simulated: system call {call}", "{@node} is refused the system call {call}, which is not simulated"
	}
	return "", ""
}
