package world

// Handle lets our own services reach the parts of a faultline.World, which embeds it. It adds no name to the public API.
type Handle struct{ world *World }

// HandleOf returns the handle of a world.
func HandleOf(w *World) Handle { return Handle{w} }

func (h Handle) parts() *World { return h.world }

// Public is a *faultline.World, or another value that embeds a [Handle].
type Public interface{ parts() *World }

// PartsOf returns the parts of a public world.
func PartsOf(w Public) *World { return w.parts() }
