package protocol

import "github.com/hmdsefi/faultline/internal/finding"

// Failure tells of a failure as soon as it is found: first without a class, and again after shrinking.
type Failure struct {
	finding.Finding
	Test         string
	WithSiblings bool   // its whole test function has run
	Schedule     []byte `json:",omitempty"` // that has it, at best a shrunk schedule
}

// Question asks the command whether a failure also occurs at the revision of --since.
type Question struct {
	Failure
	AnswerFile string // the name of the file to which the command appends the Answer
}

// Answer answers a [Question].
type Answer struct {
	Old bool
	Why string // the failure counts, if it is not old
}

// Excused is a failure that has come up, with the excuses that cover it.
type Excused struct {
	finding.Finding
	By []finding.Excuse
}
