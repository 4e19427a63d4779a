// Package plan lists the trials of a model, and finds the runs of each trial. A [Planner] surveys the service in
// reference runs, to see where a request can be held up or struck. Packages streams and upgrade have further trials.
package plan
