// Package migrate translates the words that older files have for a failure. Only the code that loads a pin, an artifact
// or faultline.accepted calls it, so all other code sees today's words.
package migrate

import (
	"regexp"
	"strings"

	"github.com/hmdsefi/faultline/internal/finding"
)

// Site returns the stored site of a failure of some kind in today's words.
func Site(kind, site string) string {
	if kind == "limit" && strings.HasPrefix(site, "the test has not ended ") {
		return finding.HangSite
	}
	return site
}

// oldHang matches the beginning of an older entry for a hang, which has a sentence in place of the site.
var oldHang = regexp.MustCompile(`^((?:limit \| )+)the (?:test has not ended|run needed more than) [^|]*[^| ]`)

// Entry returns the signature of an accepted entry of some class in today's words.
func Entry(class finding.Class, signature string) string {
	if class != finding.Hang {
		return signature
	}
	return oldHang.ReplaceAllString(signature, "${1}"+finding.HangSite)
}
