package survey

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hmdsefi/faultline/cmd-faultline/internal/setup/deployment"
)

// lack is a product that a command has tried to reach.
type lack struct {
	deployment.Product
	host  string
	where string // for a message
}

// lackedProducts returns the products without a stand-in that a command has tried to reach.
func (sv *surveyor) lackedProducts(f finding) (lacks []lack) {
	for _, address := range f.Unreached {
		host, number := splitAddress(address)
		s := sv.AbsentNamed(host)
		switch i := slices.IndexFunc(deployment.Products, func(p deployment.Product) bool { return p.Port == number }); {
		case s != nil && !s.Decoy:
			if p, isEssential := deployment.ProductOf(cmp.Or(s.Image, s.Name)); isEssential {
				lacks = append(lacks, lack{p, host, fmt.Sprintf("the service %s (%s)", s.Name, s.Place)})
			}
		case i < 0:
		case s != nil:
			lacks = append(lacks, lack{deployment.Products[i], host, "a server at " + address})
		case host == "localhost" && !slices.ContainsFunc(f.Ports, func(own deployment.Port) bool { return own.Number == number }):
			lacks = append(lacks, lack{deployment.Products[i], "db", "a server at " + address})
		}
	}
	return lacks
}

// noteAbsent names the servers that a command has not reached.
func (sv *surveyor) noteAbsent(c *deployment.Command, f finding, fails bool) {
	lacks := sv.lackedProducts(f)
	for _, l := range lacks {
		sv.noteLack(c, l)
	}
	for _, address := range f.Unreached {
		host, port := splitAddress(address)
		switch s := sv.AbsentNamed(host); {
		case slices.ContainsFunc(lacks, func(l lack) bool { return l.host == host || strings.HasSuffix(l.where, address) }):
		case s != nil && !s.Decoy && fails && lacks == nil:
			unknown := deployment.Product{Name: cmp.Or(s.Image, s.Name), Advice: deployment.StandInAdvice(host, port)}
			sv.noteLack(c, lack{unknown, host, fmt.Sprintf("the service %s (%s)", s.Name, s.Place)})
		case s != nil && len(s.Aliases) == 1 && s.Decoy:
			sv.Note("%s connects to %s, which the test lacks; those connections fail", c.Name, s.Aliases[0])
		case s != nil && !s.Decoy:
			sv.Note("%s connects to %s, which the test lacks; those connections fail; %s",
				c.Name, host, deployment.StandInAdvice(host, port))
		case s != nil || port == 0:
			sv.Note("%s connects to %s, which the test lacks; those connections fail", c.Name, host)
		case fails && host == "localhost":
			sv.Note("%s connects to port %d of localhost, which is its own node; give it the name of the dependency's node, and add that node if the test lacks it", c.Name, port)
		case fails:
			sv.Note("%s connects to %s, which refuses", c.Name, address)
		}
	}
}

// noteLack notes that a command cannot run without a service.
func (sv *surveyor) noteLack(c *deployment.Command, l lack) {
	c.LacksService = true
	sv.Problems = append(sv.Problems, fmt.Sprintf("%s needs %s, and %s", c.Name, l.where, l.Lacking(l.host)))
}
