package artifact

import (
	"iter"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
)

// Older artifacts have sentences where newer artifacts have facts. This file adds the facts while such an artifact is
// read, so no other code knows the sentences. Its patterns describe files that exist, and never change.

// placePattern matches a file and a line. The name of a file may have spaces.
const placePattern = `[^()]+?:\d+`

var (
	goroutineDoes = lazyPattern(`^(?:the |a )?goroutine(?: (\d+))? of \S+` +
		`(?: \(?started at (` + placePattern + `|[^\s)]+)\)?)? (.+)$`)
	stallsFor   = lazyPattern(`^stalls for (\S+)`)
	switchPlace = lazyPattern(` (?:at|after) (` + placePattern + `)`)
	preemptedBy = lazyPattern(`^(is preempted.* by (?:another goroutine|goroutine (\d+)))` +
		`(?: \(started at (.+)\))?$`)
	answerTo         = lazyPattern(`^(.*?) to ([A-Za-z]+ /.*)$`)
	lockHolder       = lazyPattern(`(?:transaction (\d+)|a session) of (\S+)`)
	transactionLabel = lazyPattern(`^T\d+: `)
	withArguments    = lazyPattern(`^(.*\$\d.*?) \[(.*)\]$`)
	argument         = lazyPattern(`'(?:[^']|'')*'…?|[^,\s]+`)
	placeholder      = lazyPattern(`\$\d+`)
)

// lazyPattern compiles a pattern at its first use. Most test binaries read no old artifact, and each search for leaks has to
// mark all compiled patterns.
func lazyPattern(expr string) func() *regexp.Regexp {
	return sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(expr) })
}

// migrateSteps gives a request the same number as the response that follows it, if the steps have no such numbers.
func migrateSteps(steps []Step) {
	if slices.ContainsFunc(steps, func(s Step) bool { return s.Exchange != 0 }) {
		return
	}
	for i := 1; i < len(steps); i++ {
		request, response := &steps[i-1], &steps[i]
		isPair := request.Kind == StepRequest && response.Kind == StepResponse && request.Flow == response.Flow
		isReversed := response.Node == request.To && response.To == request.Node
		if isPair && isReversed && strings.HasPrefix(request.Text, transactionLabel().FindString(response.Text)) {
			request.Exchange, response.Exchange = i, i
		}
	}
}

// migrateTrace adds the facts that the records of an older trace lack.
func migrateTrace(records iter.Seq2[kernel.Record, error]) iter.Seq2[kernel.Record, error] {
	return func(yield func(kernel.Record, error) bool) {
		traffic := oldTraffic{last: map[sentence]fact.Message{}, open: map[sentence][]uint64{}}
		for r, err := range records {
			if (err != nil || r.Event != traffic.event) && !traffic.endEvent(yield) {
				return
			}
			if err != nil {
				yield(r, err)
				return
			}
			if addFacts(&r); !traffic.holds(r) && !yield(r, nil) {
				return
			}
		}
		traffic.endEvent(yield)
	}
}

// addFacts adds the facts that a record's own sentences have.
func addFacts(r *kernel.Record) {
	switch r.Kind {
	case "sql/statement":
		if !has(r, "brief") {
			add(r, kernel.Str("brief", statementOf(r)))
		}
	case "sql/wait":
		if !has(r, string(fact.Blockers)) {
			add(r, fact.Blockers.Attr(blockersOf(r)))
		}
	case "go/turns", "node/boot":
		if has(r, "interleaving") && !has(r, string(fact.Switches)) {
			add(r, fact.Switches.Attr(switchesOf(r)))
		}
	}
}

func has(r *kernel.Record, key string) bool {
	_, ok := r.Get(key)
	return ok
}

func add(r *kernel.Record, a kernel.Attr) { r.Attrs = append(slices.Clip(r.Attrs), a) }

func textOf(r *kernel.Record, key string) string {
	a, _ := r.Get(key)
	return a.Text
}

// partsOf splits an attribute. It leaves out empty parts.
func partsOf(r *kernel.Record, key, separator string) []string {
	return slices.DeleteFunc(strings.Split(textOf(r, key), separator), func(part string) bool { return part == "" })
}

// numberIn returns the number that a pattern has matched, or 0 for "".
func numberIn(digits string) int {
	n, _ := strconv.Atoi(digits)
	return n
}

func switchesOf(r *kernel.Record) (list []fact.Switch) {
	for _, text := range partsOf(r, "interleaving", "; ") {
		m := goroutineDoes().FindStringSubmatch(text)
		if m == nil {
			continue
		}
		s := fact.Switch{Goroutine: fact.Goroutine{Number: numberIn(m[1]), Started: m[2]}, Text: m[3]}
		if m := switchPlace().FindStringSubmatch(s.Text); m != nil {
			s.At = m[1]
		}
		if m := stallsFor().FindStringSubmatch(s.Text); m != nil {
			s.Stall, _ = time.ParseDuration(m[1]) // 0 if it is none
		}
		if m := preemptedBy().FindStringSubmatch(s.Text); m != nil {
			s.Text, s.By = m[1], &fact.Goroutine{Number: numberIn(m[2]), Started: m[3]}
		}
		list = append(list, s)
	}
	return list
}

// blockersOf returns the sessions that a statement waits for.
func blockersOf(r *kernel.Record) (list []fact.Session) {
	names := partsOf(r, "sessions", " ")
	for i, m := range lockHolder().FindAllStringSubmatch(textOf(r, "holder"), -1) {
		list = append(list, fact.Session{Client: m[2], Transaction: int64(numberIn(m[1]))})
		if i < len(names) {
			list[i].Name = names[i]
		}
	}
	return list
}

// statementOf returns a SQL statement in one line, with its arguments in place of $1, $2 and so on.
func statementOf(r *kernel.Record) string {
	text := strings.Join(strings.Fields(textOf(r, "text")), " ")
	m := withArguments().FindStringSubmatch(text)
	if m == nil {
		return text
	}
	arguments := argument().FindAllString(m[2], -1)
	return placeholder().ReplaceAllStringFunc(m[1], func(name string) string {
		if n := numberIn(name[1:]); n >= 1 && n <= len(arguments) {
			return arguments[n-1]
		}
		return name
	})
}

// oldTraffic numbers the messages of packets that have only sentences. Their connections are not known.
type oldTraffic struct {
	count uint64                    // messages so far
	last  map[sentence]fact.Message // the last message with each sentence
	open  map[sentence][]uint64     // the requests with each text that have no response

	// Only the whole event shows whether a program has sent a packet, or TCP has repeated it.
	event      uint64
	hasProgram bool
	held       []kernel.Record // the rest of the event, from its first such packet on
}

// sentence is a text that a node has sent to another node.
type sentence struct{ from, to, text string }

// maxSentences limits the sentences that are remembered.
const maxSentences = 1 << 16

func isOldPacket(r *kernel.Record) bool {
	return r.Kind == "net/send" && !has(r, string(fact.Sent)) && fact.IsPacket(r) && (has(r, "content") || has(r, "http"))
}

// holds reports whether a record must wait for the end of its event.
func (t *oldTraffic) holds(r kernel.Record) bool {
	t.event, t.hasProgram = r.Event, t.hasProgram || !strings.HasPrefix(r.Kind, "net/")
	if len(t.held) == 0 && !isOldPacket(&r) {
		return false
	}
	r.Attrs = slices.Clone(r.Attrs)
	t.held = append(t.held, r)
	return true
}

// endEvent yields the records that were held. It reports whether the caller wants more.
func (t *oldTraffic) endEvent(yield func(kernel.Record, error) bool) bool {
	for _, r := range t.held {
		if isOldPacket(&r) {
			add(&r, fact.Sent.Attr(t.packetOf(&r)))
		}
		if !yield(r, nil) {
			return false
		}
	}
	if len(t.last) > maxSentences {
		clear(t.last)
		clear(t.open)
	}
	t.held, t.hasProgram = t.held[:0], false
	return true
}

func (t *oldTraffic) packetOf(r *kernel.Record) (p fact.Packet) {
	texts, parse := partsOf(r, "content", "; "), commandOf
	if has(r, "http") {
		texts, parse = partsOf(r, "http", "; "), func(text string) fact.Message { return httpOf(text, textOf(r, "content")) }
	}
	from, to := r.Node, textOf(r, "to")
	for _, text := range texts {
		m, isKnown := t.last[sentence{from, to, text}]
		if !isKnown || t.hasProgram {
			t.count++
			m = parse(text)
			m.Serial = t.count
			m.Exchange = t.exchangeOf(m, from, to)
			t.last[sentence{from, to, text}] = m
		}
		p.Messages = append(p.Messages, m)
	}
	return p
}

// exchangeOf numbers a request. For a response it takes the latest open request with the text that the response names,
// because an earlier request may have been lost.
func (t *oldTraffic) exchangeOf(m fact.Message, from, to string) uint64 {
	if m.Kind != fact.Response {
		request := sentence{from, to, m.Text}
		t.open[request] = append(t.open[request], m.Serial)
		return m.Serial
	}
	request := sentence{to, from, m.Asked}
	open := t.open[request]
	if len(open) == 0 {
		return 0
	}
	t.open[request] = open[:len(open)-1]
	return open[len(open)-1]
}

// httpOf returns the request or the response that a sentence describes.
func httpOf(text, body string) fact.Message {
	m := fact.Message{Kind: fact.Response, HTTP: true, Text: text, Body: body}
	if found := answerTo().FindStringSubmatch(text); found != nil {
		m.Text, m.Asked = found[1], found[2]
	} else if text[0] < '0' || text[0] > '9' {
		m.Kind = fact.Request
	}
	return m
}

// commandOf returns the command, the reply or the line that a sentence describes.
func commandOf(text string) fact.Message {
	switch asked, reply, isReply := strings.Cut(text, "→ "); {
	case isReply:
		return fact.Message{Kind: fact.Response, Text: reply, Asked: strings.TrimSpace(asked)}
	case text[0] == '"':
		return fact.Message{Kind: fact.Line, Text: text}
	}
	return fact.Message{Kind: fact.Request, Text: text}
}
