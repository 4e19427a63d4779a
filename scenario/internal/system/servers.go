package system

import "time"

// Server is a node that the test's faults may send SIGTERM.
type Server struct {
	Name    string
	Grace   time.Duration
	Handler string // the line that has asked for the signal; empty if the program has not

	InterruptHandler string // the same for SIGINT
}

// StoppableServers returns the running servers that the test's faults may send SIGTERM.
func (s *System) StoppableServers() (servers []Server) {
	InSimulator(func() {
		for _, n := range s.Sim.Nodes() {
			found := Server{Name: n.Name(), Grace: s.Machines.Injector.GraceOf(s.Plan.Rules(), n)}
			if line, ok := s.Programs.Runtime.TerminationHandler(n); ok {
				found.Handler = line.String()
			}
			if line, ok := s.Programs.Runtime.InterruptHandler(n); ok {
				found.InterruptHandler = line.String()
			}
			if s.IsServer(n) && n.Alive() && found.Grace > 0 {
				servers = append(servers, found)
			}
		}
	})
	return servers
}
