package failure

import (
	"fmt"
	"slices"

	"github.com/hmdsefi/faultline/internal/finding"
	"github.com/hmdsefi/faultline/kernel"
)

// KeyOf returns the key of a failure.
func KeyOf(f *kernel.Failure) finding.Key {
	key := finding.Key{Kind: f.Kind, Check: f.Check, Site: Site(f), Reason: Reason(f)}
	for _, p := range slices.Concat(Places(f), Calls(f)) {
		key.Lines += fmt.Sprintf(" %s:%d", p.File, p.Line)
	}
	if f.Facts != nil {
		key.Lines += f.Facts.Subtest
		key.Breach = f.Facts.Breach
	}
	if b := key.Breach; b != nil && b.Unnamed != nil {
		for _, words := range []*kernel.Failure{b.Unnamed, b.Plain} {
			key.Aliases = append(key.Aliases, finding.Key{Kind: f.Kind, Check: words.Check, Site: Site(words)})
		}
	}
	return key
}

// UnnamedKeyOf returns the key of a failure without the names that a scenario gives to its steps.
func UnnamedKeyOf(f *kernel.Failure) finding.Key {
	key := KeyOf(f)
	if b := key.Breach; b != nil && b.Unnamed != nil {
		unnamed := *f
		unnamed.Check, unnamed.Message = b.Unnamed.Check, b.Unnamed.Message
		return KeyOf(&unnamed)
	}
	return key
}

// Signature returns [finding.Key.Signature].
func Signature(f *kernel.Failure) string { return KeyOf(f).Signature() }

// Same is [finding.SameFailure]. It is false for nil, which stands for a run that has passed.
func Same(a, b *kernel.Failure) bool {
	return a != nil && b != nil && finding.SameFailure(KeyOf(a), KeyOf(b))
}
