package queue

import (
	"bytes"
	"testing"
)

// Jobs and answers can be larger than a message of the server.
func TestLargeJob(t *testing.T) {
	t.Parallel()
	q, err := Start(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer q.Close()
	s, err := q.NewSender(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	large := bytes.Repeat([]byte("schedule "), 400_000)
	go func() {
		if j := q.Next(t.Context()); j != nil {
			if err := j.Answer(t.Context(), j.Data); err != nil {
				t.Error(err)
			}
		}
	}()
	var answer []byte
	err = s.Do(t.Context(), large, func(data []byte) error {
		answer = data
		return nil
	})
	if err != nil || !bytes.Equal(answer, large) {
		t.Errorf("a job of %d bytes has an answer of %d (%v)", len(large), len(answer), err)
	}
}

func TestRedact(t *testing.T) {
	for urls, want := range map[string]string{
		"nats://queue:4222":                     "nats://queue:4222",
		"nats://user:secret@queue:4222":         "nats://user:xxxxx@queue:4222",
		"nats://token@one:4222,tls://token@two": "nats://xxxxx@one:4222,tls://xxxxx@two",
		"user:sec@ret@queue:4222":               "user:xxxxx@queue:4222",
	} {
		if got := redact(urls); got != want {
			t.Errorf("%s is shown as %s, want %s", urls, got, want)
		}
	}
}
