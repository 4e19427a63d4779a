package protocol

import (
	"encoding/base64"
	"encoding/json"
	"os"
)

const debugVariable = "SIMGO_DEBUG"

// DebugRequest says which run of the artifact in FAULTLINE_REPLAY to replay, and where to stop besides
// at its failure.
type DebugRequest struct {
	Test      string // full name of the test
	Shrunk    bool   // the shrunk run, not the original run
	Event     uint64 // stop at the start of this event; 0 for none
	Log       string // stop at each log line that contains this text; empty for none
	Node      string // only log lines of this node count; empty for all nodes
	Optimized bool   // the binary was compiled as for go test
}

// Environment returns the entry of the environment that passes the request on. It is encoded, because
// a launcher would take a part of Log for a path.
func (r DebugRequest) Environment() string {
	text, _ := json.Marshal(r) // it has only strings, numbers and booleans
	return debugVariable + "=" + base64.URLEncoding.EncodeToString(text)
}

// Debugging is the request to this process, or nil if faultline debug has not started it. Programs on
// nodes and other processes do not inherit it.
var Debugging = func() *DebugRequest {
	value, ok := os.LookupEnv(debugVariable)
	if !ok {
		return nil
	}
	_ = os.Unsetenv(debugVariable)
	var r DebugRequest
	if text, err := base64.URLEncoding.DecodeString(value); err != nil || json.Unmarshal(text, &r) != nil {
		return nil
	}
	return &r
}()
