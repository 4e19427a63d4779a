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
	switch {
	case kind == "limit" && strings.HasPrefix(site, "the test has not ended "):
		return finding.HangSite
	case kind == "determinism":
		return finding.DifferenceSite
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

// FaultsOfEntry returns the kinds of fault that an entry names, if that entry is for a failure with some words. Older
// versions wrote such entries for the failures of workloads too.
func FaultsOfEntry(signature, words string) (kinds []string, ok bool) {
	faults, ok := strings.CutPrefix(signature, words+" | needs ")
	if !ok {
		faults, ok = strings.CutPrefix(signature, words+" | after ")
	}
	for label := range strings.SplitSeq(faults, finding.AndFault) {
		kind, _, _ := strings.Cut(label, " ")
		kinds = append(kinds, kind)
	}
	return kinds, ok
}
