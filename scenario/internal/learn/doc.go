// Package learn fills the model of a service from reference runs, before the search begins. It finds out which
// fields vary, how long background work takes, and what each request touches. It also refuses a scenario that cannot work.
package learn
