package feed

import "encoding/json"

// QueuedByGRPC returns the most events of some sorts that a gRPC server accepts while it cannot
// write to its socket. The events are protobuf messages as JSON.
func QueuedByGRPC(events []Event) (count int) {
	const writeQuota, prefix = 64 << 10, 5
	for _, e := range events {
		var message any
		_ = json.Unmarshal(e.Data, &message) // Otherwise it counts as empty.
		count = max(count, writeQuota/(prefix+leastProtobufSize(message)))
	}
	return count
}

// leastProtobufSize returns a lower bound on the encoded size of a JSON value.
func leastProtobufSize(value any) (size int) {
	switch v := value.(type) {
	case map[string]any:
		for _, field := range v {
			if n := leastProtobufSize(field); n > 0 {
				size += 1 + n // A tag comes first.
			}
		}
	case []any:
		for _, item := range v {
			size += leastProtobufSize(item)
		}
	case string:
		size = len(v) * 3 / 4 // It may be base64.
	case float64:
		if v != 0 {
			size = 1
		}
	}
	return size
}
