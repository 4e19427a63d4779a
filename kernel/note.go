package kernel

// maxNotes is how many bytes of texts a run keeps for its records.
const maxNotes = 64 << 20

// note is a text that was added to a record.
type note struct {
	index uint64 // of the record
	attr  Attr
}

// Annotate adds text to the last record, which [Sim.Records] shows as its last attribute. The text
// changes neither the run nor its hash. A run keeps annotations only at [LevelFull], up to 64 MiB.
func (s *Sim) Annotate(key, text string) {
	t := &s.trace
	if t.off || t.level != LevelFull || t.cut || t.records == 0 || t.noted+len(text) > maxNotes {
		return
	}
	t.noted += len(text)
	t.notes = append(t.notes, note{t.records - 1, Attr{Key: key, Type: AttrString, Text: text}})
}
