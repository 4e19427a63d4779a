// Package same has the same text in each release, but its import changes.
package same

import "app/model"

// Wrapper embeds a type whose layout changes.
type Wrapper struct {
	*model.Item
	After model.Key
}

// Last has the same source in each release.
func Last(w Wrapper) string { return w.After.Name }
