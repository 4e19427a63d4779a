package queue

import (
	"errors"

	"github.com/nats-io/nats.go/jetstream"
)

// The most that is reserved on a server whose account demands a size for each stream.
const (
	jobsReserve  = 16 << 20 // a job's message only names its file
	filesReserve = 1 << 30  // for the test binaries and answers of one sweep
)

// Errors of the server that package jetstream does not name.
const (
	sizeRequired jetstream.ErrorCode = 10113
	sizeTooLarge jetstream.ErrorCode = 10122
	storageTaken jetstream.ErrorCode = 10047
)

// createSized creates a stream without a size. If the account demands one, it reserves as much as the
// account allows, from most down to a sixteenth of that.
func createSized[T any](most int64, create func(maxBytes int64) (T, error)) (T, error) {
	stream, err := create(0)
	if codeOf(err) != sizeRequired {
		return stream, err
	}
	for size := most; ; size /= 2 {
		stream, err = create(size)
		if code := codeOf(err); code != sizeTooLarge && code != storageTaken || size <= most/16 {
			return stream, err
		}
	}
}

// codeOf returns the number of an error that the server has answered with, or 0.
func codeOf(err error) jetstream.ErrorCode {
	if answer, ok := errors.AsType[*jetstream.APIError](err); ok {
		return answer.ErrorCode
	}
	return 0
}
