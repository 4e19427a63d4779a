package script

import (
	"net/http"
	"net/url"
)

// Hosts returns the host of each replica, without its port.
func (api *API) Hosts() (hosts []string) {
	for _, address := range api.Replicas {
		host := ""
		if base, err := url.Parse(address); err == nil { // Scenario.HTTP reports the error.
			host = base.Hostname()
		}
		hosts = append(hosts, host)
	}
	return hosts
}

// PointsToAnotherHost reports whether a response redirects its request to the same path on another host.
func (a *Answer) PointsToAnotherHost() bool {
	if a.Status < http.StatusMultipleChoices || a.Status >= http.StatusBadRequest || a.url == nil {
		return false
	}
	link, err := a.url.Parse(a.Header.Get("Location"))
	return err == nil && link.Host != a.url.Host && link.Path == a.url.Path
}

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
