package state

// NamesOf returns the names of some fields.
func NamesOf(fields []Field) (names []string) {
	for _, f := range fields {
		names = append(names, f.String())
	}
	return names
}

// ChangesBetween returns the fields that differ between two states, apart from the masked fields.
func ChangesBetween(mask *Mask, before, after *State) (fields []Field) {
	for _, d := range mask.Diff(after, before) {
		fields = append(fields, d.Field)
	}
	return fields
}
