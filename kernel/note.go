package kernel

// maxNotes is how many bytes of texts a run keeps for its records.
const maxNotes = 64 << 20

// note is a text that was added to a record.
type note struct {
	index uint64 // of the record
	key   string
	text  string
	later func() string // makes the text; nil once that is done
}

// notes are kept in blocks, because a long run has millions, and one slice would be copied each time it grows.
type notes [][]note

func (list *notes) add(n note) {
	const blockSize = 512
	if last := len(*list) - 1; last < 0 || len((*list)[last]) == blockSize {
		*list = append(*list, make([]note, 0, blockSize))
	}
	block := &(*list)[len(*list)-1]
	*block = append(*block, n)
}

func (list *notes) reader() noteReader { return noteReader{rest: *list} }

// noteReader goes through the notes in the order of their records.
type noteReader struct {
	block []note
	rest  notes
}

// next returns the next note if it belongs to a record, or else nil.
func (r *noteReader) next(index uint64) *note {
	if len(r.block) == 0 && len(r.rest) > 0 {
		r.block, r.rest = r.rest[0], r.rest[1:]
	}
	if len(r.block) == 0 || r.block[0].index != index {
		return nil
	}
	n := &r.block[0]
	r.block = r.block[1:]
	return n
}

// Annotate adds text to the last record, which [Sim.Records] shows as its last attribute. The text
// changes neither the run nor its hash. A run keeps annotations only at [LevelFull], up to 64 MiB.
func (s *Sim) Annotate(key, text string) { s.trace.annotate(note{key: key, text: text}, len(text)) }

// AnnotateLater is [Sim.Annotate] for a short text that is made when the record is first read.
func (s *Sim) AnnotateLater(key string, text func() string) {
	const usualSize = 64
	s.trace.annotate(note{key: key, later: text}, usualSize)
}

func (t *tracer) annotate(n note, size int) {
	if t.off || t.level != LevelFull || t.cut || t.records == 0 || t.noted+size > maxNotes {
		return
	}
	n.index = t.records - 1
	t.noted += size
	t.notes.add(n)
}

func (n *note) read() Attr {
	if n.later != nil {
		n.text, n.later = n.later(), nil
	}
	return Str(n.key, n.text)
}
