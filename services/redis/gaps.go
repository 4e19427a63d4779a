package redis

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/human"
)

var (
	// unsupported matches the errors with which miniredis refuses a command, an option or a library of Lua. It has the
	// same errors for what Redis refuses too, so they only add a hint to a report, and excuse nothing.
	unsupported = regexp.MustCompile(`(?im)^-(.*(unknown (redis )?(sub)?command|not supported|unsupported|not implemented|` +
		`syntax error|wrong number of arg|nonexistent global|non-table object|non-function object)[^\r\n]*)`)
	// handshake matches the commands that drivers try on each connection, and can do without.
	handshake = regexp.MustCompile(`(?i)^CLIENT (SETINFO|MAINT_NOTIFICATIONS) `)
)

// noteGap notes a command if its reply says that the stand-in may lack it.
func (host *localServer) noteGap(command string, reply []byte) {
	const mostGaps = 5
	hasError := bytes.HasPrefix(reply, []byte("-")) || bytes.Contains(reply, []byte("\r\n-ERR"))
	if !hasError || len(host.gaps) == mostGaps || handshake.MatchString(command) {
		return
	}
	match := unsupported.FindSubmatch(reply)
	if match == nil {
		return
	}
	gap := fmt.Sprintf("%s (%s)", human.Shorten(command, longestText), human.Shorten(string(match[1]), longestText))
	if !slices.Contains(host.gaps, gap) {
		host.gaps = append(host.gaps, gap)
		host.Lacks = "the stand-in for Redis refuses what Redis may have: " + strings.Join(host.gaps, "; ")
	}
}
