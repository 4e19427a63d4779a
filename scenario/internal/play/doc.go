// Package play makes one run of the search, and records its history for package judge. [Player.Play] has the stages
// that all runs share. Functions such as [Race] and [SendBurst] are the disturbances that tell the kinds of runs apart.
//
// After a fault, a run goes on as follows:
//
//  1. The client stops after the step that the fault has hit, and reads the state when the faults are over.
//  2. It retries a failed step, unless that step has happened.
//  3. It sends the remaining steps to the same processes, or the last step again.
//  4. After a failed call, each job that is due within an hour runs once more, if waiting for it is cheap.
//  5. It counts what the servers hold. If that is more than usual, a second run repeats the failed call to confirm a leak.
//  6. The servers restart, and the client reads again.
//
// Later steps can hide a lost write. So a second run restarts the servers before those steps, if they have no matching
// reference run, or if a step has succeeded despite a failed call.
package play
