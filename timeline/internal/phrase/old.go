package phrase

import (
	"regexp"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/kernel/fact"
)

// Older artifacts have sentences where newer artifacts have facts. This file recovers the facts from those sentences.
// Its patterns describe files that exist, so they do not follow changes of the simulator's wording.

// FactOr returns a fact of a record, or else what old recovers from the record's text.
func FactOr[T any](key fact.Key[T], r *kernel.Record, old func(*kernel.Record) T) T {
	if value, ok := key.Of(r); ok {
		return value
	}
	return old(r)
}

// Parts splits an attribute. It returns nil if the attribute is missing or empty.
func Parts(r *kernel.Record, key, separator string) []string {
	if a, _ := r.Get(key); a.Text != "" {
		return strings.Split(a.Text, separator)
	}
	return nil
}

// integer returns the number that a pattern has matched, or 0 for "".
func integer(digits string) int {
	n, _ := strconv.Atoi(digits)
	return n
}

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
)

func oldSwitches(r *kernel.Record) (list []fact.Switch) {
	for _, sentence := range Parts(r, "interleaving", "; ") {
		m := goroutineDoes().FindStringSubmatch(sentence)
		if m == nil {
			continue
		}
		s := fact.Switch{Goroutine: fact.Goroutine{Number: integer(m[1]), Started: m[2]}, Text: m[3]}
		if m := switchPlace().FindStringSubmatch(s.Text); m != nil {
			s.At = m[1]
		}
		if m := stallsFor().FindStringSubmatch(s.Text); m != nil {
			s.Stall, _ = time.ParseDuration(m[1]) // 0 if it is none
		}
		if m := preemptedBy().FindStringSubmatch(s.Text); m != nil {
			s.Text, s.By = m[1], &fact.Goroutine{Number: integer(m[2]), Started: m[3]}
		}
		list = append(list, s)
	}
	return list
}

// OldBlockers returns the sessions that a statement waits for.
func OldBlockers(r *kernel.Record) (list []fact.Session) {
	names := Parts(r, "sessions", " ")
	for i, m := range lockHolder().FindAllStringSubmatch(Attr(r, "holder"), -1) {
		list = append(list, fact.Session{Client: m[2], Transaction: int64(integer(m[1]))})
		if i < len(names) {
			list[i].Name = names[i]
		}
	}
	return list
}

var (
	withArguments = lazyPattern(`^(.*\$\d.*?) \[(.*)\]$`)
	argument      = lazyPattern(`'(?:[^']|'')*'…?|[^,\s]+`)
	placeholder   = lazyPattern(`\$\d+`)
)

// OldStatement returns a SQL statement in one line, with its arguments in place of $1, $2 and so on.
func OldStatement(r *kernel.Record) string {
	a, _ := r.Get("text")
	text := strings.Join(strings.Fields(a.Text), " ")
	m := withArguments().FindStringSubmatch(text)
	if m == nil {
		return Shown(text)
	}
	arguments := argument().FindAllString(m[2], -1)
	return Shown(placeholder().ReplaceAllStringFunc(m[1], func(name string) string {
		if n, _ := strconv.Atoi(name[1:]); n >= 1 && n <= len(arguments) {
			return arguments[n-1]
		}
		return name
	}))
}

// OldHTTP returns the request or the response that a sentence describes.
func OldHTTP(sentence, body string) fact.Message {
	m := fact.Message{Kind: fact.Response, HTTP: true, Text: sentence, Body: body}
	if found := answerTo().FindStringSubmatch(sentence); found != nil {
		m.Text, m.Asked = found[1], found[2]
	} else if sentence[0] < '0' || sentence[0] > '9' {
		m.Kind = fact.Request
	}
	return m
}

// OldCommand returns the command, the reply or the line that a sentence describes.
func OldCommand(sentence string) fact.Message {
	switch asked, reply, isReply := strings.Cut(sentence, "→ "); {
	case isReply:
		return fact.Message{Kind: fact.Response, Text: reply, Asked: strings.TrimSpace(asked)}
	case sentence[0] == '"':
		return fact.Message{Kind: fact.Line, Text: sentence}
	}
	return fact.Message{Kind: fact.Request, Text: sentence}
}

// OldAnswers guesses whether a response belongs to a request, for steps that have no numbers of exchanges.
func OldAnswers(response, request artifact.Step) bool {
	sameTransaction := strings.HasPrefix(request.Text, transactionLabel().FindString(response.Text))
	return sameTransaction && request.Flow == response.Flow && response.Node == request.To && response.To == request.Node
}

// lazyPattern compiles a pattern at its first use. Most test binaries read no old artifact, and each search for leaks has to
// mark all compiled patterns.
func lazyPattern(expr string) func() *regexp.Regexp {
	return sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(expr) })
}
