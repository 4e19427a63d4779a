package kernel

// maxNotes is how many bytes of texts a run keeps for its records.
const maxNotes = 64 << 20

// note is a text that was added to a record.
type note struct {
	index uint64 // of the record
	attr  Attr
	text  func() string // makes the text of attr; nil once that is done
}

// Annotate adds text to the last record, which [Sim.Records] shows as its last attribute. The text
// changes neither the run nor its hash. A run keeps annotations only at [LevelFull], up to 64 MiB.
func (s *Sim) Annotate(key, text string) { s.trace.annotate(note{attr: Str(key, text)}, len(text)) }

// AnnotateLater is [Sim.Annotate] for a short text that is made when the record is first read.
func (s *Sim) AnnotateLater(key string, text func() string) {
	const usualSize = 64
	s.trace.annotate(note{attr: Str(key, ""), text: text}, usualSize)
}

func (t *tracer) annotate(n note, size int) {
	if t.off || t.level != LevelFull || t.cut || t.records == 0 || t.noted+size > maxNotes {
		return
	}
	n.index = t.records - 1
	t.noted += size
	t.notes = append(t.notes, n)
}

func (n *note) read() Attr {
	if n.text != nil {
		n.attr.Text, n.text = n.text(), nil
	}
	return n.attr
}
