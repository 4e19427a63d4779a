package artifact

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/kernel"
)

// Run names a run as FAULTLINE_SEED takes it: by its seed and, for a guided run, by the times at
// which it switches to other seeds.
type Run struct {
	Seed     uint64
	Branches []kernel.Branch // in the order of time
	// Experiment is the rest of the name of a run that a systematic search has made, such as "calls:kill.3fa2c1.7".
	// Only that search knows what it means. It has letters, digits and the characters . : _ and -.
	Experiment string
}

// RunOf names the run that a schedule was recorded in.
func RunOf(s *fault.Schedule) Run { return Run{Seed: s.Seed, Branches: s.Branches} }

// String writes the seed as [Hex64] does, and a guided run like 0x…@1.5s+0x…: it draws from
// the first seed up to 1.5 seconds of virtual time, and from the second after that.
func (r Run) String() string {
	text := Hex64(r.Seed).String()
	for _, b := range r.Branches {
		text += fmt.Sprintf("@%v+%v", b.At.Sub(0), Hex64(b.Seed))
	}
	if r.Experiment != "" {
		text += ":" + r.Experiment
	}
	return text
}

// Guided returns the full name of a run, or "" if the seed alone identifies the run.
func (r Run) Guided() string {
	if len(r.Branches) == 0 && r.Experiment == "" {
		return ""
	}
	return r.String()
}

// Variant returns the [Key.Variant] of the run's artifact. It is empty if the seed alone identifies the run.
func (r Run) Variant() string {
	if r.Guided() == "" {
		return ""
	}
	sum := sha256.Sum256([]byte(r.String()))
	return hex.EncodeToString(sum[:4])
}

// Last returns the seed that the run draws from at its end. It tells guided runs apart, most of
// which begin with the same seed.
func (r Run) Last() uint64 {
	if n := len(r.Branches); n > 0 {
		return r.Branches[n-1].Seed
	}
	return r.Seed
}

// experimentName keeps a name safe for a command line and for the name of a subtest.
var experimentName = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`^[\w.:-]+$`) })

// ParseRun reads what [Run.String] has written. Seeds can be in decimal, too.
func ParseRun(text string) (Run, error) {
	text, experiment, hasExperiment := strings.Cut(text, ":")
	if hasExperiment && !experimentName().MatchString(experiment) {
		return Run{}, fmt.Errorf("%q cannot follow a seed; copy the whole name of the run from its replay command", experiment)
	}
	parts := strings.Split(text, "@")
	seed, err := parseSeed(parts[0])
	if err != nil {
		return Run{}, err
	}
	r, last := Run{Seed: seed, Experiment: experiment}, time.Duration(0)
	for _, part := range parts[1:] {
		moment, next, _ := strings.Cut(part, "+")
		at, err := time.ParseDuration(moment)
		if err != nil || at <= last {
			return Run{}, fmt.Errorf("%q is not a later moment of the run; write it like 0x1@1.5s+0x2", moment)
		}
		if seed, err = parseSeed(next); err != nil {
			return Run{}, err
		}
		r.Branches, last = append(r.Branches, kernel.Branch{At: kernel.Time(at), Seed: seed}), at
	}
	return r, nil
}

// parseSeed reads a seed in decimal or, after 0x, in hexadecimal.
func parseSeed(text string) (uint64, error) {
	digits, base := text, 10
	if len(text) > 2 && (text[:2] == "0x" || text[:2] == "0X") {
		digits, base = text[2:], 16
	}
	v, err := strconv.ParseUint(digits, base, 64)
	if err != nil || base == 10 && len(digits) > 1 && digits[0] == '0' {
		return 0, fmt.Errorf("%q is not a seed; write 0x and up to 16 hexadecimal digits, or a decimal number", text)
	}
	return v, nil
}

// MarshalText writes the name.
func (r Run) MarshalText() ([]byte, error) { return []byte(r.String()), nil }

// UnmarshalText reads the name.
func (r *Run) UnmarshalText(text []byte) (err error) {
	*r, err = ParseRun(string(text))
	return err
}
