// Package streams has the trials of subscribers, and their disturbances. A subscriber leaves, reconnects, stops
// reading, or stays idle while the steps go on.
package streams
