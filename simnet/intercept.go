package simnet

import (
	"fmt"
	"path"
	"time"
)

// Intercept selects messages for [Network.Intercept] and says what happens to them.
// The zero value drops the first message.
type Intercept struct {
	// Message is a pattern of path.Match for the message's [Kinder] word, or its Go
	// type without the package. Empty matches all.
	Message string
	// Skip is how many matching messages pass first.
	Skip int
	// Count is how many are intercepted after those; 0 means 1.
	Count int
	// Hold delays them; 0 drops them.
	Hold time.Duration
}

// interceptor is an Intercept in effect.
type interceptor struct {
	Intercept
	seen int  // messages that matched
	hit  bool // the last message was intercepted
}

// hits reports whether a message is intercepted. It counts those that match.
func (a *interceptor) hits(t *msgType, msg any) bool {
	if a.Message != "" && !matches(a.Message, t.label(msg)) {
		a.hit = false
		return false
	}
	a.seen++
	a.hit = a.seen > a.Skip && a.seen <= a.Skip+a.Count
	return a.hit
}

func (a *Intercept) validate() error {
	if _, err := path.Match(a.Message, ""); err != nil {
		return fmt.Errorf("simnet: Intercept.Message is %q, which is not a pattern of path.Match", a.Message)
	}
	if a.Skip < 0 || a.Count < 0 {
		return fmt.Errorf("simnet: Intercept.Skip is %d and Intercept.Count %d; they must not be negative", a.Skip, a.Count)
	}
	return validDuration("Intercept: Hold", a.Hold)
}

// text returns what the effect does, such as "drop 1 \"Vote\" after 2".
func (a *Intercept) text() string {
	does := "drop"
	if a.Hold > 0 {
		does = fmt.Sprintf("hold for %v", a.Hold)
	}
	return fmt.Sprintf("%s %d %q after %d", does, max(a.Count, 1), a.Message, a.Skip)
}
