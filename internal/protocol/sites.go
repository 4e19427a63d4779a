package protocol

import (
	"fmt"

	"github.com/hmdsefi/faultline/human"
)

// A test reports its [Sites] and each [Site] in these attributes. One attribute for all would be too long for go test.
const (
	SitesAttribute = "faultline.sites"
	SiteAttribute  = "faultline.site"
)

// Sites is what the search of call sites has covered.
type Sites struct {
	Runs   int    `json:"runs"`   // with those that have no fault
	Failed int    `json:"failed"` // runs
	Left   int    `json:"left"`   // runs that are known to be needed; they can reveal more sites
	Missed int    `json:"missed"` // runs whose fault did not fire
	Sites  []Site `json:"-"`

	IsBlocked bool `json:"-"` // the latest run without faults has had an accepted failure, so it has shown no sites
}

// Site is a call site, with the sorts of faults for it, such as "kill".
type Site struct {
	Node  string   `json:"node"` // of the first fault; other nodes can have the same site
	Op    string   `json:"op"`
	Peer  string   `json:"peer,omitempty"`
	Lines []string `json:"lines"` // innermost first

	StartUp    bool   `json:"start_up,omitempty"`
	RevealedBy string `json:"revealed_by,omitempty"` // the sort of the earlier fault that leads to the site

	Passed []string `json:"passed,omitempty"`
	Failed []string `json:"failed,omitempty"`
	Left   []string `json:"left,omitempty"`
	Missed []string `json:"missed,omitempty"`
}

// Passes reports whether there are sites, and all their faults have been tried and have passed.
func (s *Sites) Passes() bool { return len(s.Sites) > 0 && s.Failed+s.Left+s.Missed == 0 }

// Struck returns at how many sites a fault has fired.
func (s *Sites) Struck() (n int) {
	for _, site := range s.Sites {
		if len(site.Passed)+len(site.Failed) > 0 {
			n++
		}
	}
	return n
}

// String is like "one fault at each of 47 call sites passes (212 runs)".
func (s *Sites) String() string {
	sites, runs := human.Plural(len(s.Sites), "call site"), human.Plural(s.Runs, "run")
	switch {
	case s.Failed == 0 && s.IsBlocked:
		return "no call site was tried, because a run without faults has an accepted failure"
	case s.Failed == 0 && len(s.Sites) == 0:
		return "the rules allow no fault at any call site"
	case s.Passes():
		return fmt.Sprintf("one fault at each of %s passes (%s)", sites, runs)
	}
	text := fmt.Sprintf("faults at %d of %s: %s, %d failed", s.Struck(), sites, runs, s.Failed)
	if s.Missed > 0 {
		text += fmt.Sprintf(", %d whose fault did not fire", s.Missed)
	}
	if s.Left > 0 {
		text += fmt.Sprintf(", %d more to make", s.Left)
	}
	return text
}
