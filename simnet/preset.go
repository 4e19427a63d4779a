package simnet

import "time"

// LAN returns a link within one building: 100 µs and an exponential addition of
// 100 µs on average, no loss.
func LAN() Link {
	return Link{Latency: 100 * time.Microsecond, Jitter: 100 * time.Microsecond, Shape: Exponential}
}

// WAN returns a link across a continent: 30 ms and up to 10 ms more; one
// message in 1,000 takes up to 300 ms more than that, and one in 10,000 is lost.
func WAN() Link {
	return Link{Latency: 30 * time.Millisecond, Jitter: 10 * time.Millisecond, Shape: Bimodal, Tail: 1000, TailLatency: 300 * time.Millisecond, Loss: 100}
}

// Lossy returns a bad link, such as radio: 20 ms and up to 40 ms more. 1% of messages start a burst
// of up to 8 losses, 0.5% are duplicated, and 1% are up to 500 ms late.
func Lossy() Link {
	return Link{
		Latency: 20 * time.Millisecond, Jitter: 40 * time.Millisecond,
		Loss: 10_000, Burst: 8, Duplicate: 5000, Delay: 10_000, LongDelay: 500 * time.Millisecond,
	}
}

// Region is a place with nodes.
type Region struct {
	Name  string   // unique
	Nodes []string // names of attached nodes, each in one region
}

// Distance is how long a message takes from one region to another, both ways.
type Distance struct {
	A, B    string        // names of regions
	Latency time.Duration // one way, in place of the link's own
}

// Geography says how nodes in several regions are linked; see [Geo]. Nodes in
// no region keep the network's default link.
type Geography struct {
	Regions   []Region   // the nodes of each region
	Inside    Link       // within a region
	Between   Link       // between two regions, with the latency of their distance
	Distances []Distance // for pairs of regions; other pairs use Between unchanged
}

// Geo returns a geography of regions: [LAN] within each and [WAN] between them.
func Geo(regions []Region, distances ...Distance) Geography {
	return Geography{Regions: regions, Inside: LAN(), Between: WAN(), Distances: distances}
}

// geography is a [Geography] by the indexes of ports.
type geography struct {
	inside, between Link
	region          map[int32]int
	distance        map[[2]int]time.Duration
}

// link returns what a link does, given what it does without regions.
func (g *geography) link(p pair, other Link) Link {
	a, okA := g.region[p.from]
	b, okB := g.region[p.to]
	if !okA || !okB {
		return other
	}
	out := g.inside
	if a != b {
		out = g.between
	}
	if d, ok := g.distance[[2]int{a, b}]; ok {
		out.Latency = d
	}
	return out
}
