// Package engine joins the parts of a scenario, and connects them to the runner. It builds the world of each run,
// has the table of all kinds of runs, and makes the further runs that confirm a verdict.
//
// The parts are packages beside this package. Each imports only parts above it:
//
//	deployment  the commands and schemas of an old release, and their replacement
//	system      the simulated world, as the customer sees it
//	script      the steps, reads, streams and fakes of a test
//	breach      the failure that a broken promise becomes
//	model       what is known of the service
//	subscriber  the customer's subscriptions in one run
//	client      the customer in one run
//	reference   the runs without faults
//	learn       fills the model
//	trial       what the search tries
//	plan        lists the trials, and finds their runs
//	play        makes one run of the search
//	streams     plans and plays the trials of subscribers
//	upgrade     learns, plans and plays upgrades
//	strategy    names and orders the runs of the trials
//
// Package judge decides whether a run is right, and package findings explains a failure.
package engine
