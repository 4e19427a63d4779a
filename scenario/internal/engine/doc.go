// Package engine implements package scenario. It learns a model of a service, plans the runs of
// the search, and plays them. Package judge decides whether a run is right.
package engine
