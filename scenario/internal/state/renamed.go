package state

// LearnSerials is [Mask.LearnCountedIDs].
func (m *Mask) LearnSerials(a, b Change) { m.LearnCountedIDs(a, b) }

// IsSerial is [Mask.IsID].
func (m *Mask) IsSerial(f Field) bool { return m.IsID(f) }

// ComparesWords is [Mask.NeedsTwoSamples].
func (m *Mask) ComparesWords() bool { return m.NeedsTwoSamples() }
