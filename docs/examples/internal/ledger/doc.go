// Package ledger tests what the failures of a small server say of their causes. It is here because the simulator takes
// code in its other folders for its own, and does not stall that code.
package ledger
