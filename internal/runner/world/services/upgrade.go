package services

// Sources are the options from which the schema of a SQL service comes. The public packages document them.
type Sources struct {
	Package    string // the name of that public package
	Schema     string
	Scripts    []string
	Migrations string
	HasMigrate bool
}

// Script is SQL that builds a part of a schema.
type Script struct {
	Source string // the file or the option that it comes from
	SQL    string
	// IsForClient says that it is a file of Options.Scripts, which users give to the server's own client.
	IsForClient bool
	// Tool says how its migration tool sends it. It is nil if any way that works will do.
	Tool *Sending
}

// Sending says how a tool gives a script to the server.
type Sending struct {
	Queries       []Span // the server gets each at once
	InTransaction bool   // the tool begins a transaction before the first query
}

// Span is a part of [Script.SQL], in bytes.
type Span struct{ Begin, End int }

// Refusal says that a SQL server has refused a statement.
type Refusal struct {
	Node      string
	Statement string
	Error     string
}

// Upgrade is what a SQL service must know of the release with which a run begins. A kind of test that upgrades its
// system sets [Set.Upgrade] before the setup runs.
type Upgrade interface {
	// OldSchema returns the sources that the service starts with, and the migrations that the upgrade applies.
	OldSchema(current Sources) (old Sources, pending []Script, err error)
	// AddMigration adds a function that applies those migrations while the commands are down. It is called in an
	// event, and returns nil if it succeeds.
	AddMigration(migrate func() *Refusal)
	// NoteFailedStatement says that the service has refused a statement of a node.
	NoteFailedStatement(node, statement, refusal string)
}

// noUpgrade is the [Upgrade] of a run that has only the working tree.
type noUpgrade struct{}

func (noUpgrade) OldSchema(current Sources) (Sources, []Script, error) { return current, nil, nil }
func (noUpgrade) AddMigration(func() *Refusal)                         {}
func (noUpgrade) NoteFailedStatement(_, _, _ string)                   {}
