package script

import "net/url"

// addReplicasOfAPIs lets each read of an API go to all its replicas.
func (s *Scenario) addReplicasOfAPIs() {
	for _, read := range s.Reads {
		for n := 1; read.API != nil && n < len(read.API.Replicas); n++ {
			base, _ := url.Parse(read.API.Replicas[n]) // Scenario.HTTP has checked it.
			s.addRead(read.onReplica(n, base.Host))
		}
	}
}

// AddReplicasOfFunctions does the same for Go functions. nodes has the name of each read's second replica, or "".
func (s *Scenario) AddReplicasOfFunctions(nodes []string) {
	for i, node := range nodes {
		if node != "" && i < len(s.Reads) {
			s.addRead(s.Reads[i].onReplica(1, node))
		}
	}
}

func (a *Action) onReplica(index int, name string) Action {
	copied := *a
	copied.Replica, copied.ReplicaName = index, name
	return copied
}

// NameWithReplica returns the name of an action, and of its replica unless that is the first replica.
func (a *Action) NameWithReplica() string {
	if a.Replica == 0 {
		return a.Name
	}
	return a.Name + " on " + a.ReplicaName
}
