package exchange

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/hmdsefi/faultline/kernel/fact"
)

// httpAccess returns what a request does, given its method and its target.
func httpAccess(request string) fact.Access {
	method, target, _ := strings.Cut(request, " ")
	switch path, query, _ := strings.Cut(target, "?"); {
	case method != "POST":
		changes := method == "PUT" || method == "PATCH" || method == "DELETE"
		return fact.Access{Objects: []fact.Object{{Name: path}}, Changes: changes}
	case strings.ContainsAny(target, "0123456789@"):
		return fact.Access{Objects: []fact.Object{{Name: path, Part: query}}, Changes: true}
	}
	return fact.Access{Changes: true} // without an ID, the target names a collection or a procedure
}

var redisRead = regexp.MustCompile(
	`^[HLMSXZ]?(GET|GETALL|EXISTS|LEN|(REV)?RANGE\w*|CARD|COUNT|MEMBERS|ISMEMBER|SCORE|P?TTL|TYPE|WATCH)$`)

// redisAccess returns what a command of Redis does.
func redisAccess(name string, arguments []value) fact.Access {
	access := fact.Access{Changes: !redisRead.MatchString(name)}
	for _, key := range redisKeys(name, arguments) {
		access.Objects = append(access.Objects, fact.Object{Name: string(key.bytes[:min(len(key.bytes), maxKey)])})
	}
	return access
}

// maxKey is how many bytes of a key tell it from other keys.
const maxKey = 1024

// redisKeys returns the arguments of a command that are keys.
func redisKeys(name string, arguments []value) []value {
	between := func(from, to int) []value {
		to = max(min(to, len(arguments), MaxText), 0)
		return arguments[min(from, to):to]
	}
	switch name {
	case "DEL", "UNLINK", "EXISTS", "MGET", "WATCH", "TOUCH":
		return between(0, len(arguments))
	case "BLPOP", "BRPOP", "BZPOPMIN", "BZPOPMAX": // the timeout comes last
		return between(0, len(arguments)-1)
	case "RENAME", "RENAMENX", "COPY", "RPOPLPUSH", "BRPOPLPUSH", "LMOVE", "BLMOVE", "SMOVE":
		return between(0, 2)
	case "XGROUP", "XINFO", "OBJECT": // a subcommand comes first
		return between(1, 2)
	case "MSET", "MSETNX":
		var keys []value
		for pair := range slices.Chunk(between(0, len(arguments)), 2) {
			keys = append(keys, pair[0])
		}
		return keys
	case "EVAL", "EVALSHA": // the script, the number of keys, and the keys
		if len(arguments) < 2 {
			return nil
		}
		count, _ := strconv.Atoi(arguments[1].text) // the server refuses what is no number
		return between(2, 2+min(count, len(arguments)))
	case "XREAD", "XREADGROUP": // after STREAMS come the keys, and then an ID for each
		first := 1 + slices.IndexFunc(arguments, func(v value) bool { return strings.EqualFold(v.text, "STREAMS") })
		return between(first, (first+len(arguments))/2)
	case "PING", "ECHO", "INFO", "SCRIPT", "SCAN", "KEYS", "PUBLISH", "SUBSCRIBE", "PSUBSCRIBE":
		return nil
	}
	return between(0, 1)
}
