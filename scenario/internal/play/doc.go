// Package play makes one run of the search, and records its history for package judge. [Player.Play] has the stages
// that all runs share. Functions such as [Race] and [SendBurst] are the disturbances that tell the kinds of runs apart.
package play
