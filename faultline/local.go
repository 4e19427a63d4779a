package faultline

import (
	"slices"

	"github.com/hmdsefi/faultline/internal/local"
	"github.com/hmdsefi/faultline/internal/protocol"
	"github.com/hmdsefi/faultline/internal/runner/world"
	"github.com/hmdsefi/faultline/internal/runner/world/services"
)

// LocalServer is a private database for an ordinary test, see Options.With. The functions Local of the modules
// services/postgres and services/redis return one, and only they need its fields.
type LocalServer struct {
	Kind    local.Kind
	Address string // that the test dials; it may lack its host or its port
	// Open is called in the setup of each run. The service starts when the test first dials it.
	Open func(*World, *local.Host) (Service, error)

	others []*LocalServer
}

// And returns a value for Options.With that has this server and another server.
func (s *LocalServer) And(other *LocalServer) *LocalServer {
	if s == nil {
		return other
	}
	both := *s
	both.others = slices.Concat(s.others, other.all())
	return &both
}

func (s *LocalServer) all() []*LocalServer {
	if s == nil {
		return nil
	}
	return append([]*LocalServer{s}, s.others...)
}

// localServersOf returns the servers that faultline test was asked for. It has linked their packages.
func localServersOf(suite *protocol.Suite) (servers *LocalServer) {
	for _, wanted := range suite.With {
		servers = servers.And(local.Linked[wanted].(*LocalServer))
	}
	return servers
}

// addLocalServers adds the servers of an ordinary test, after its node.
func (w *World) addLocalServers(servers *LocalServer) {
	var list []world.LocalServer
	for _, s := range servers.all() {
		open := func(host *local.Host) (services.Service, error) {
			service, err := s.Open(w, host)
			return w.serviceOf(service), err
		}
		list = append(list, world.LocalServer{Kind: s.Kind, Address: s.Address, Open: open})
	}
	w.parts.AddLocalServers(list)
}
