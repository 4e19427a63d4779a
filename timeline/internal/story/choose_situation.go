package story

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/artifact"
	"github.com/hmdsefi/faultline/fault"
)

// situation is what the faults of a story do to a cluster: who is taken out, who takes over, and who returns.
type situation struct {
	*run
	servers  []string
	absences []*absence
	changes  []roleChange // of the roles that only a minority has, from their holders at the first fault on
}

// absence is a fault that takes replicas away from their peers or their clients.
type absence struct {
	*firing
	victims []string
	peers   []string // the other replicas
	company []string // the other nodes on the victims' side of a partition
	held    string   // the role that the only victim had; may be empty
	back    *entry   // where the victims return; nil if they do not

	// These fields are what can be observed without roles.
	inherited *entry   // the first request that a peer serves in the place of a victim; may be nil
	echoes    []*entry // see situation.findEchoes
}

func findSituation(rn *run) *situation {
	s := &situation{run: rn}
	for _, g := range rn.a.Report.Groups {
		if g.Name == "servers" {
			s.servers = g.Nodes
		}
	}
	s.findChanges()
	for _, f := range rn.fired {
		if a := s.absenceOf(f); a != nil {
			s.absences = append(s.absences, a)
		}
	}
	if len(s.changes) > 0 || len(s.absences) == 0 {
		return s
	}
	served := s.servedRequests()
	for i, a := range s.absences {
		from, until := 0, math.MaxInt
		if i > 0 {
			from = s.absences[i-1].order
		}
		if i+1 < len(s.absences) {
			until = s.absences[i+1].order
		}
		a.findHeir(served, from)
		s.findEchoes(a, from, until)
	}
	return s
}

// findChanges keeps the changes of roles that are news. A role that most servers have, such as "follower", is not.
func (s *situation) findChanges() {
	begin := &entry{order: math.MaxInt}
	if i := slices.IndexFunc(s.fired, func(f *firing) bool { return f.role == required }); i >= 0 {
		begin = s.fired[i].entry
	}
	holders, count := s.holdersAt(begin), map[string]int{}
	for _, c := range holders {
		count[c.name]++
	}
	for _, c := range s.roles {
		isRare := 2*count[c.name] <= len(s.servers)
		if isRare && (c.order > begin.order || slices.Contains(holders, c)) {
			s.changes = append(s.changes, c)
		}
	}
}

// replicasOf returns the servers that run the same program as a node, with that node. They have the same name apart
// from a number at its end, or they have had the same role.
func (s *situation) replicasOf(node string) []string {
	stem := func(name string) string { return strings.TrimRight(name, "0123456789") }
	if !slices.Contains(s.servers, node) {
		return nil
	}
	hasHadRole := func(name string) bool {
		return slices.ContainsFunc(s.roles, func(c roleChange) bool { return c.Node == name })
	}
	return slices.DeleteFunc(slices.Clone(s.servers), func(other string) bool {
		return stem(other) != stem(node) && (!hasHadRole(node) || !hasHadRole(other))
	})
}

// absenceOf returns nil for a fault that the failure may not need, or that takes no replica away.
func (s *situation) absenceOf(f *firing) *absence {
	if f.role != required || absenceWords[f.kind.Kind] == "" {
		return nil
	}
	i := slices.IndexFunc(f.nodes, func(node string) bool { return len(s.replicasOf(node)) > 1 })
	if i < 0 {
		return nil
	}
	a := &absence{firing: f, back: f.over}
	for _, node := range s.replicasOf(f.nodes[i]) {
		if slices.Contains(f.nodes, node) {
			a.victims = append(a.victims, node)
		} else {
			a.peers = append(a.peers, node)
		}
	}
	if len(a.peers) == 0 {
		return nil
	}
	if f.kind.Kind == fault.Partition && len(a.victims) > len(a.peers) && !a.namesPeers() { // the minority is cut off
		a.victims, a.peers = a.peers, a.victims
	} else if f.kind.Kind == fault.Partition {
		a.company = slices.DeleteFunc(slices.Clone(f.nodes), func(node string) bool { return slices.Contains(a.victims, node) })
	}
	for _, c := range s.holdersAt(f.entry) {
		if slices.Equal(a.victims, []string{c.Node}) && slices.Contains(s.changes, c) {
			a.held = c.name
		}
	}
	if f.kind.Area == fault.AreaProcess && f.kind.Kind != fault.Pause {
		a.back = s.bootAfter(a)
	}
	return a
}

// namesPeers reports whether a cut is only from some nodes, and not from a whole group.
func (f *firing) namesPeers() bool {
	return len(f.from) > 0 && !slices.ContainsFunc(f.from, func(peer string) bool { return strings.HasPrefix(peer, "@") })
}

// bootAfter returns the first start of a victim after its fault, or nil.
func (s *situation) bootAfter(a *absence) *entry {
	for _, e := range s.entries {
		if e.Kind == artifact.StepBoot && e.order > a.order && slices.Contains(a.victims, e.Node) {
			return e
		}
	}
	return nil
}

// servedRequests returns the requests of clients that have succeeded. Without a status of HTTP, that is the last request of
// an operation that has succeeded, unless the client has sent it to several servers at once.
func (s *situation) servedRequests() []*entry {
	requests := s.where(func(e *entry) bool {
		return e.Kind == artifact.StepRequest && s.node(e.Node).client && e.flow != nil && e.flow.look == ""
	})
	last, isBroadcast := map[*flow]*entry{}, map[*flow]bool{}
	for _, e := range requests {
		before := last[e.flow]
		last[e.flow], isBroadcast[e.flow] = e, before != nil && before.began == e.began
	}
	return slices.DeleteFunc(requests, func(e *entry) bool {
		if e.isHTTP {
			return e.response == nil || !strings.HasPrefix(e.response.Text, "2")
		}
		hasSucceeded := e.flow.returned > 0 && !e.flow.failed
		return !hasSucceeded || last[e.flow] != e || isBroadcast[e.flow]
	})
}

// findHeir looks for a kind of request that only the victims have served before the fault, and that a peer serves
// while they are away. Kinds are kept apart, because every replica may serve reads. from is where to begin.
func (a *absence) findHeir(served []*entry, from int) {
	byVictims, byPeers := map[string]bool{}, map[string]bool{}
	for _, e := range served {
		kind, _, _ := strings.Cut(cmp.Or(e.flow.function, e.Text), " ")
		switch {
		case e.order < from:
		case e.order < a.order:
			byVictims[kind] = byVictims[kind] || slices.Contains(a.victims, e.To)
			byPeers[kind] = byPeers[kind] || slices.Contains(a.peers, e.To)
		case a.back != nil && e.order > a.back.order:
			return
		case byVictims[kind] && !byPeers[kind] && slices.Contains(a.peers, e.To):
			a.inherited = e
			return
		}
	}
}

// findEchoes looks for the lines with which a peer announces that it takes over, in whatever words. Only a victim has
// printed such a line before the fault, and only one peer prints it afterward. Lines about the daily work are frequent,
// and an election ends with its result, so the last of the rarest lines tell the most.
func (s *situation) findEchoes(a *absence, from, until int) {
	const most = 2
	isName := func(word string) bool { return isValue(word) || s.nodes[word] != nil }
	lines := s.where(func(e *entry) bool {
		isOfReplica := slices.Contains(a.victims, e.Node) || slices.Contains(a.peers, e.Node)
		return (e.Kind == artifact.StepLog || e.role == remark) && isOfReplica && from < e.order && e.order < until
	})
	byShape := map[string][]*entry{}
	for _, e := range lines {
		shape := maskWords(e.topic, isName)
		byShape[shape] = append(byShape[shape], e)
	}
	rarest := math.MaxInt
	for _, alike := range byShape {
		switch echo := a.echoAmong(alike); {
		case echo == nil || len(alike) > rarest:
		case len(alike) < rarest:
			rarest, a.echoes = len(alike), []*entry{echo}
		default:
			a.echoes = append(a.echoes, echo)
		}
	}
	slices.SortFunc(a.echoes, func(x, y *entry) int { return y.order - x.order })
	a.echoes = a.echoes[:min(len(a.echoes), most)]
}

// echoAmong returns the first of some similar lines after the fault, if they have passed from one victim to one peer.
func (a *absence) echoAmong(alike []*entry) *entry {
	i := slices.IndexFunc(alike, func(e *entry) bool { return e.order > a.order })
	haveOneAuthor := func(lines []*entry, among []string) bool {
		return !slices.ContainsFunc(lines, func(e *entry) bool { return e.Node != lines[0].Node }) && slices.Contains(among, lines[0].Node)
	}
	if i > 0 && haveOneAuthor(alike[:i], a.victims) && haveOneAuthor(alike[i:], a.peers) {
		return alike[i]
	}
	return nil
}

// takeovers offers who has had a role when the faults began, and who has gained or lost it since.
// Without roles, it offers the lines that announce a takeover, and the first request that the successor has served.
func (s *selection) takeovers() (list []*entry) {
	for _, c := range slices.Backward(s.situation.changes) {
		if !c.byCrash {
			list = append(list, c.entry)
		}
	}
	for _, a := range slices.Backward(s.situation.absences) {
		if list = append(list, a.echoes...); a.inherited != nil && a.inherited.role == primary {
			list = append(list, a.inherited)
		}
	}
	return list
}

// findChatter returns what replicas print and send to each other all the time while one of them is away: frequent log
// lines, and data that is not decoded. Such steps would crowd out the rare ones. A line that goes on after the last
// return is no chatter, because it may say why the cluster does not recover.
func (s *situation) findChatter() map[*entry]bool {
	if len(s.absences) == 0 {
		return nil
	}
	replicas := slices.Concat(s.absences[0].victims, s.absences[0].peers)
	steps := s.where(func(e *entry) bool { return slices.Contains(replicas, e.Node) && !e.named && !e.final })
	back := s.absences[len(s.absences)-1].back
	repeats, goesOn := map[string]int{}, map[string]bool{}
	for _, e := range steps {
		if e.Kind == artifact.StepLog {
			shape := e.shape()
			repeats[shape]++
			goesOn[shape] = back != nil && e.order > back.order
		}
	}
	chatter := map[*entry]bool{}
	for _, e := range steps {
		if e.Kind == artifact.StepLog {
			shape, isOfFailedWork := e.shape(), !e.background && (e.flow == s.failing || e.flow.about)
			chatter[e] = repeats[shape] >= minPolls && !goesOn[shape] && !isOfFailedWork
		} else {
			chatter[e] = e.segment && !e.Lost && slices.Contains(replicas, e.To)
		}
	}
	for _, a := range s.absences {
		for _, e := range a.echoes {
			delete(chatter, e)
		}
	}
	return chatter
}
