// Package legacy knows the words that earlier releases have written into pins, findings files and faultline.accepted.
// Those files must keep their meaning, so every comparison with an old wording is here.
package legacy

import (
	"regexp"
	"strings"

	"github.com/hmdsefi/faultline/internal/mask"
)

// Today's sites have these parts, and older sites lack them.
const (
	WaitsIn  = " @ "              // precedes the waiting functions of a deadlock or a leak
	WrongIn  = "; wrong fields: " // precedes the wrong fields, in a findings file
	HangSite = "hang"             // is the whole site of a hang
)

// OlderSite returns the site that older files have for the same failure.
func OlderSite(site string) string {
	site, _, _ = strings.Cut(site, WrongIn)
	site, _, _ = strings.Cut(site, WaitsIn)
	return site
}

// oldHang matches the sentences that older files have as the site of a hang.
var oldHang = regexp.MustCompile(`^((?:limit \| )*)the (?:test has not ended|run needed more than) [^|]*[^| ]`)

// Upgraded returns a recorded signature or site of an ordinary test in today's form.
func Upgraded(recorded string) string { return oldHang.ReplaceAllString(recorded, "${1}"+HangSite) }

// IsSiteOf reports whether a recorded site is an older wording of today's site.
func IsSiteOf(recorded, now string) bool {
	if _, functions, ok := strings.Cut(recorded, WaitsIn); ok { // our own words before them do not count
		return strings.HasSuffix(now, WaitsIn+functions)
	}
	const value = " " + mask.Value // anomalies of isolation used to end with a count
	now = OlderSite(now)
	return strings.TrimSuffix(recorded, value) == strings.TrimSuffix(now, value) || Upgraded(recorded) == now
}
