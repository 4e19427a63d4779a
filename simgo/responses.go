package simgo

import (
	"context"
	"runtime"
	"slices"
	"strings"
	_ "unsafe" // for go:linkname

	"github.com/hmdsefi/faultline/kernel"
)

//go:linkname responseHook runtime.simResponseHook
var responseHook func(ctx any, status int, holdsConnection bool) *bool //faultline:allow package-var there is one run with programs at a time

// openBody is the body of an HTTP response that has a connection.
type openBody struct {
	request    context.Context // releases the connection when it ends
	process    *Process
	work       Work
	since      kernel.Time
	isReleased bool // Package net/http sets it.
}

func (p *Pools) onResponse(ctx any, status int, holdsConnection bool) (isReleased *bool) {
	request, _ := ctx.(context.Context)
	for _, c := range p.callers {
		if c.goroutine == runningGoroutine() || request.Value(c) != nil {
			c.status, c.hasStatus, c.HasResponse = status, true, c.HasResponse || status != 0
			if status != 0 {
				c.LastResponse = p.runtime.sim.Now()
			}
		}
	}
	if !holdsConnection {
		return nil
	}
	own, route, _ := currentCallers()
	body := &openBody{request: request, process: Current(), work: Work{own, route}, since: p.runtime.sim.Now()}
	p.bodies = append(slices.DeleteFunc(p.bodies, func(b *openBody) bool { return b.isReleased }), body)
	return &body.isReleased
}

// OpenBodies returns the line of each HTTP request whose response some nodes have kept open since a
// moment, or for longer.
func (p *Pools) OpenBodies(since kernel.Time, on func(*kernel.Node) bool) (lines []kernel.Frame) {
	for _, b := range p.bodies {
		if !b.isReleased && !b.process.over && b.since <= since && on(b.process.node) && b.request.Err() == nil {
			lines = append(lines, b.process.CodeOf(b.work).Stack[0])
		}
	}
	return lines
}

// HTTPCaller follows the HTTP requests of one goroutine, and the requests that have its context.
// It serves package scenario, and may change in any release.
type HTTPCaller struct {
	Context context.Context
	// HasResponse says that some request has got a response.
	HasResponse bool
	// LastResponse is when the latest of those responses has arrived.
	LastResponse kernel.Time

	pools     *Pools
	goroutine goroutineKey
	status    int
	hasStatus bool
}

// FollowCaller begins to follow the running goroutine of a program.
func (p *Pools) FollowCaller(ctx context.Context) *HTTPCaller {
	c := &HTTPCaller{pools: p, goroutine: runningGoroutine()}
	c.Context = context.WithValue(ctx, c, true)
	Current().Call(func() { p.callers = append(p.callers, c) })
	return c
}

// LastStatus returns the status of the latest request that has ended, or 0 if it got no response.
// ok is false if no request has ended.
func (c *HTTPCaller) LastStatus() (status int, ok bool) { return c.status, c.hasStatus }

// Stop stops following the caller.
func (c *HTTPCaller) Stop() {
	Current().Call(func() {
		c.pools.callers = slices.DeleteFunc(c.pools.callers, func(other *HTTPCaller) bool { return other == c })
	})
}

// WaitingHandlers returns the user's line of each HTTP or gRPC handler on some nodes that has been
// waiting since a moment, or for longer. It serves package scenario, and is slow.
func (r *Runtime) WaitingHandlers(since kernel.Time, on func(*kernel.Node) bool) (lines []kernel.Frame) {
	for _, g := range r.Goroutines() {
		if on(g.Node) && g.Since <= since && g.servesRequests() {
			lines = append(lines, linesOf(g.info.stack[:g.info.depth()], 1, isUsersFrame)...)
		}
	}
	return lines
}

// servesRequests reports whether a server has started the goroutine for a connection or a request.
func (g *Goroutine) servesRequests() bool {
	starter := runtime.FuncForPC(g.info.started).Name()
	return g.servesHTTP() || strings.HasPrefix(starter, "google.golang.org/grpc.(*Server).") ||
		strings.HasPrefix(starter, "github.com/valyala/fasthttp.(*workerPool).")
}

// WaitingLines returns the line at which each goroutine of some nodes waits. It prefers the user's
// line, and leaves out the goroutines of the standard library. It serves package scenario, and is slow.
func (r *Runtime) WaitingLines(on func(*kernel.Node) bool) (lines []string) {
	for _, g := range r.Goroutines() {
		if !on(g.Node) || g.at == "" {
			continue
		}
		line := g.at
		for _, own := range linesOf(g.info.stack[:g.info.depth()], 1, isUsersFrame) {
			line = own.String()
		}
		lines = append(lines, line)
	}
	return lines
}
