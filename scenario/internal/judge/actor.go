package judge

import "time"

// StepActor returns the actor that sends a step.
func StepActor(index int) Actor { return Actor{Role: RoleStep, Index: index} }

// ReadActor returns the actor that sends a read.
func ReadActor(index int) Actor { return Actor{Role: RoleRead, Index: index} }

// JobActor returns the actor that stands for a job.
func JobActor(index int) Actor { return Actor{Role: RoleJob, Index: index} }

// Leaving returns the actor that ends the subscription of a step.
func Leaving(step int) Actor { return Actor{Role: RoleLeave, Index: step} }

// Reconnecting returns the actor that replaces the connection of a subscriber.
func Reconnecting(step int) Actor { return Actor{Role: RoleReconnect, Index: step} }

// MoveOf returns the move of a role that has no index.
func MoveOf(role Role) Move { return Move{Actor: Actor{Role: role}} }

// WaitFor returns the move that waits for some time, and then until the lead time before a job is due.
func WaitFor(job int, after, lead time.Duration) Move {
	return Move{Actor: Actor{Role: RoleWait, Index: job}, After: after, Lead: lead}
}
