package artifact

// Step is one step of the story of a run. The story's text and its sequence diagram show the same steps.
// Texts are escaped with [Visible].
type Step struct {
	Kind  StepKind `json:"kind"`           // how to draw it
	Time  Duration `json:"time"`           // virtual time
	Event uint64   `json:"event,omitzero"` // number of its event in the trace; 0 if it has none
	Node  string   `json:"node,omitempty"` // node that acts or sends; empty for none
	To    string   `json:"to,omitempty"`   // node that a message is for

	// Goroutine and ToGoroutine are the goroutines of Node and To, such as "3 (store.go:24)": a number,
	// and where it was started. An older report can have a letter or no number. Only nodes with a race have them.
	Goroutine   string `json:"goroutine,omitempty"`
	ToGoroutine string `json:"to_goroutine,omitempty"`

	Text    string  `json:"text"`             // what happens, such as "POST /refund?order=2"
	Note    string  `json:"note,omitempty"`   // what became of it, such as "arrives 200ms later"
	Lost    bool    `json:"lost,omitzero"`    // the message never arrived, or a power loss undid the write
	Differs bool    `json:"differs,omitzero"` // the run that passes lacks the step, or has another result for it
	Flow    int     `json:"flow,omitzero"`    // the same for all steps that one request or timer led to; 0 for none
	Source  *Source `json:"source,omitzero"`  // line of the program; nil if it is not known

	// Callers are some of the lines that have led to Source, the innermost first, such as "api.go:52 < main.go:17".
	Callers string `json:"callers,omitempty"`
	// For names the request or the job that takes the step, such as "PUT" or "job". Only the race of a scenario has it.
	For string `json:"for,omitempty"`
	// Repeats says that Note only repeats the failure's message, so the text of the story leaves it out.
	Repeats bool `json:"repeats,omitzero"`

	// Record is the index of the step's record in the trace. It is 0 if the step has none.
	Record uint64 `json:"record,omitzero"`
	// Sender is the line that has sent a message, if the step has no Source. Only the pages show it.
	Sender *Source `json:"sender,omitzero"`
	// IsWrong marks the response that a check of the history has blamed.
	IsWrong bool `json:"wrong,omitzero"`

	// Exchange is the same for a request and its response. It is 0 for other steps.
	Exchange int `json:"exchange,omitzero"`
}

// StepKind says what a [Step] is.
type StepKind string

// The kinds of steps.
const (
	StepRequest  StepKind = "request"  // a request, a SQL statement or another message, from Node to To
	StepResponse StepKind = "response" // the answer to a request, from Node to To
	StepAction   StepKind = "action"   // something that Node does by itself, such as a write to a file
	StepLog      StepKind = "log"      // a line that the program of Node prints
	StepSwitch   StepKind = "switch"   // a goroutine stops running: it stalls, waits, or is preempted by ToGoroutine
	StepFault    StepKind = "fault"    // a fault, or a random decision that the failure needs
	StepCrash    StepKind = "crash"    // the process of Node ends
	StepBoot     StepKind = "boot"     // the process of Node starts again
	StepMissing  StepKind = "missing"  // what the run that passes does at this time, and this run does not
	StepSummary  StepKind = "summary"  // stands for steps that are left out; it has no time
	StepVerdict  StepKind = "verdict"  // the last step: what failed, with its message in Note, or that the run passed
)

// Source is a line of a program. Only Place is set if the file was not found.
type Source struct {
	Place    string   `json:"place"`              // such as "store.go:170", or "api/store.go:170" if that is ambiguous
	File     string   `json:"file,omitempty"`     // path of the file
	Function string   `json:"function,omitempty"` // function that has the line, such as "(*Store).Add"
	Before   []string `json:"before,omitempty"`   // the lines before it
	Code     string   `json:"code,omitempty"`     // the line
	After    []string `json:"after,omitempty"`    // the lines after it
}
