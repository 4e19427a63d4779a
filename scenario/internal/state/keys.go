package state

// KeysOf returns the keys and the indexes that [Find] follows for a path in a value.
func KeysOf(value any, path string) []string {
	if childOf(value, memberStep(path)) != nil {
		return []string{path}
	}
	keys, _ := splitPath(path) // [CheckPath] reports the error
	return keys
}
