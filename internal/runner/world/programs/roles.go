package programs

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/hmdsefi/faultline/internal/runner/run"
	"github.com/hmdsefi/faultline/internal/runner/world/machines"
	"github.com/hmdsefi/faultline/kernel"
)

// maxRoleLine is how many bytes of a line can change a role.
const maxRoleLine = 64 << 10

// loggedRole is a role that the servers of some commands announce in their output. Printing takes no virtual
// time and leaves no record, so following a role does not change the run.
type loggedRole struct {
	name      string
	listeners []*roleListener
	shards    []string // for which a server has had the role; "" stands for the whole server
}

// roleListener follows the output of one server for one role.
type roleListener struct {
	command *Command
	node    *kernel.Node
	gains   string
	loses   []string

	boot int       // the process that has and open belong to
	has  []string  // the shards for which it has the role
	open [2][]byte // the line of each stream that has no line break yet
}

// AddRole gives the servers of the command a role that follows from their output. Commands can share a role.
func (c *Command) AddRole(name, gains string, loses []string) {
	p := c.set
	i := slices.IndexFunc(p.roles, func(r *loggedRole) bool { return r.name == name })
	if i < 0 {
		if !p.machines.ReserveRole("Command.Role", name, true) {
			return
		}
		i = len(p.roles)
		p.roles = append(p.roles, &loggedRole{name: name})
		p.machines.Injector.Role(name, p.roles[i].isHeldBy)
		p.machines.TraceRole(name, machines.Command, p.roles[i].isHeldFor(""))
	}
	role := p.roles[i]
	for _, m := range c.Machines {
		if role.listenerOf(m.Node) != nil {
			p.sim.Misuse(fmt.Errorf("faultline: %s gets the role %q twice; call Role once for each name", c.Name, name))
			return
		}
		role.listeners = append(role.listeners, &roleListener{command: c, node: m.Node, gains: gains, loses: loses})
	}
}

// listenerOf returns nil for a node that cannot have the role.
func (r *loggedRole) listenerOf(n *kernel.Node) *roleListener {
	for _, l := range r.listeners {
		if l.node == n {
			return l
		}
	}
	return nil
}

// shardsOf returns the shards for which a node has the role.
func (r *loggedRole) shardsOf(n *kernel.Node) []string {
	if l := r.listenerOf(n); l != nil && l.boot == n.Boot() {
		return l.has
	}
	return nil
}

func (r *loggedRole) isHeldBy(n *kernel.Node) bool { return len(r.shardsOf(n)) > 0 }

func (r *loggedRole) isHeldFor(shard string) func(*kernel.Node) bool {
	return func(n *kernel.Node) bool { return slices.Contains(r.shardsOf(n), shard) }
}

// hear takes what a node writes to its standard output (stream 1) or error (stream 2). It does not keep b.
func (r *loggedRole) hear(n *kernel.Node, stream int, b []byte) {
	l := r.listenerOf(n)
	if l == nil {
		return
	}
	if l.boot != n.Boot() {
		l.boot, l.has, l.open = n.Boot(), nil, [2][]byte{}
	}
	line := &l.open[stream-1]
	for part := range bytes.Lines(b) {
		*line = append(*line, part[:min(len(part), maxRoleLine-len(*line))]...)
		if part[len(part)-1] == '\n' {
			r.readLine(l, string(*line))
			*line = (*line)[:0]
		}
	}
}

func (r *loggedRole) readLine(l *roleListener, line string) {
	isInLine := func(text string) bool { return strings.Contains(line, text) }
	switch {
	case slices.ContainsFunc(l.loses, isInLine):
		l.lose(l.shardIn(line))
	case isInLine(l.gains):
		r.gain(l, l.shardIn(line))
	}
}

func (r *loggedRole) gain(l *roleListener, shard string) {
	for _, other := range r.listeners {
		if other == l || len(other.loses) == 0 {
			other.lose(shard)
		}
	}
	l.has = append(l.has, shard)
	if slices.Contains(r.shards, shard) {
		return
	}
	if r.shards = append(r.shards, shard); shard != "" {
		l.command.set.machines.TraceRole(r.name+" of shard "+shard, machines.Command, r.isHeldFor(shard))
	}
}

// lose takes the role for one shard away, or with "" for all shards.
func (l *roleListener) lose(shard string) {
	l.has = slices.DeleteFunc(l.has, func(held string) bool { return shard == "" || held == shard })
}

// shardIn returns the word that follows [Command.ShardPrefix] in a line, or "".
func (l *roleListener) shardIn(line string) string {
	_, rest, isNamed := strings.Cut(line, l.command.ShardPrefix)
	if l.command.ShardPrefix == "" || !isNamed {
		return ""
	}
	isSeparator := func(c rune) bool {
		return !unicode.IsLetter(c) && !unicode.IsDigit(c) && !strings.ContainsRune("-_/.", c)
	}
	for word := range strings.FieldsFuncSeq(rest, isSeparator) {
		return strings.TrimRight(word, ".")
	}
	return ""
}

// remarkOnRoles warns of each role that no server has had, because its text may be misspelled.
func (p *Set) remarkOnRoles() {
	for _, r := range p.roles {
		if len(r.shards) == 0 && len(r.listeners) > 0 {
			const format = "no server had the role %q, because none printed %q; compare that text with the program's log"
			p.AddRemark(run.Remark{Text: fmt.Sprintf(format, r.name, r.listeners[0].gains)})
		}
	}
}
