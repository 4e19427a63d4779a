package queue

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// Sender puts jobs into the queue and takes their answers.
type Sender struct {
	q       *Queue
	id      string
	stream  jetstream.Stream
	files   jetstream.ObjectStore
	answers *nats.Subscription

	mu      sync.Mutex
	waiting map[string]*waiting // by job, until an answer is taken
}

// waiting is a job without an answer.
type waiting struct {
	take  func([]byte) error
	taken chan error // result of take
}

// NewSender returns a sender with an object store of its own.
func (q *Queue) NewSender(ctx context.Context) (*Sender, error) {
	s := &Sender{q: q, id: rand.Text(), waiting: map[string]*waiting{}}
	var err error
	if s.stream, err = q.jobs(ctx); err != nil {
		return nil, s.explain(err)
	}
	if s.files, err = q.js.CreateObjectStore(ctx, jetstream.ObjectStoreConfig{Bucket: bucketPrefix + s.id, TTL: keepFor}); err != nil {
		return nil, s.explain(err)
	}
	s.answers, err = q.nc.Subscribe(answerSubject+"."+s.id+".*", func(m *nats.Msg) { go s.answered(m) })
	return s, s.explain(err)
}

// Close withdraws the jobs that are left, and removes the files.
func (s *Sender) Close() {
	ctx, stop := context.WithTimeout(context.Background(), callTime)
	defer stop()
	_ = s.answers.Unsubscribe()
	_ = s.stream.Purge(ctx, jetstream.WithPurgeSubject(jobSubject+".*."+s.id))
	_ = s.q.js.DeleteObjectStore(ctx, bucketPrefix+s.id)
}

// Do has a worker do a job. It calls take with the answer, once, whatever becomes of workers and
// of the connection; only then does the job leave the queue. If the context ends, the worker is
// told to stop, and take gets what it has so far. If no worker has the job, take is not called.
func (s *Sender) Do(ctx context.Context, job []byte, take func(answer []byte) error) error {
	id, w := rand.Text(), &waiting{take: take, taken: make(chan error, 1)}
	s.mu.Lock()
	s.waiting[id] = w
	s.mu.Unlock()
	defer s.claim(id)
	place, err := s.publish(ctx, id, 0, job)
	if err != nil {
		return err
	}
	check := time.NewTicker(s.q.DeadAfter)
	defer check.Stop()
	for again := 1; ; again++ {
		select {
		case err := <-w.taken:
			return err
		case <-ctx.Done():
			return s.stop(id, place, w)
		case <-check.C:
		}
		if _, err := s.stream.GetMsg(ctx, place); !errors.Is(err, jetstream.ErrMsgNotFound) && !errors.Is(err, jetstream.ErrStreamNotFound) {
			continue
		}
		// The server has lost the job, or a worker could not give us the answer.
		if place, err = s.publish(ctx, id, again, job); err != nil {
			return err
		}
	}
}

// publish puts a job into the queue, and waits for the server as long as it takes. again counts
// how often it was put there before. It returns the job's place.
func (s *Sender) publish(ctx context.Context, id string, again int, job []byte) (uint64, error) {
	m := nats.NewMsg(jobSubject + "." + platform + "." + s.id)
	m.Header.Set(idHeader, id)
	for {
		_, err := s.files.PutBytes(ctx, jobFile(id), job)
		if err == nil {
			var ack *jetstream.PubAck
			if ack, err = s.q.js.PublishMsg(ctx, m, jetstream.WithMsgID(fmt.Sprint(id, ".", again))); err == nil { // the server drops repeats
				return ack.Sequence, nil
			}
		}
		_, lost := s.q.js.ObjectStore(ctx, bucketPrefix+s.id)
		switch {
		case ctx.Err() != nil:
			return 0, nil
		case errors.Is(lost, jetstream.ErrBucketNotFound):
			return 0, s.explain(lost)
		case s.q.nc.IsConnected() && !isTemporary(err):
			return 0, s.explain(err)
		}
		pause(ctx)
	}
}

// jobFile names the file with what a job says.
func jobFile(id string) string { return id + ".job" }

// idHeader is the header of a message that names its job.
const idHeader = "Faultline-Job"

// isTemporary reports whether an error may go away when the connection is back.
func isTemporary(err error) bool {
	for _, known := range []error{context.DeadlineExceeded, nats.ErrTimeout, nats.ErrNoResponders, jetstream.ErrNoStreamResponse, nats.ErrDisconnected,
		nats.ErrReconnectBufExceeded, nats.ErrConnectionReconnecting, nats.ErrStaleConnection} {
		if errors.Is(err, known) {
			return true
		}
	}
	return false
}

// pause waits before the next attempt.
func pause(ctx context.Context) {
	select {
	case <-ctx.Done():
	case <-time.After(time.Second):
	}
}

// stopTime is how long a worker may take to end a job.
const stopTime = 20 * time.Second

// stop ends a job early.
func (s *Sender) stop(id string, place uint64, w *waiting) error {
	ctx, cancel := context.WithTimeout(context.Background(), stopTime)
	defer cancel()
	_ = s.stream.DeleteMsg(ctx, place) // it may not be there any more
	if _, err := s.q.nc.RequestWithContext(ctx, stopSubject+"."+id, nil); err != nil && s.claim(id) != nil {
		return nil // nobody has it
	}
	select {
	case err := <-w.taken:
		return err
	case <-ctx.Done():
		if s.claim(id) == nil {
			return <-w.taken // it is being taken
		}
		return nil
	}
}

// claim returns what waits for a job's answer, to one caller only; others get nil.
func (s *Sender) claim(id string) *waiting {
	s.mu.Lock()
	defer s.mu.Unlock()
	w := s.waiting[id]
	delete(s.waiting, id)
	return w
}

// answered takes an answer and tells the worker so. Without a reply, the worker asks again. An
// answer can come twice, if a worker was thought dead: the second one is not wanted.
func (s *Sender) answered(m *nats.Msg) {
	id := m.Subject[strings.LastIndexByte(m.Subject, '.')+1:]
	ctx, stop := context.WithTimeout(context.Background(), callTime)
	defer stop()
	s.mu.Lock()
	_, wanted := s.waiting[id]
	s.mu.Unlock()
	if wanted {
		answer, err := s.files.GetBytes(ctx, id)
		if err != nil {
			return
		}
		if w := s.claim(id); w != nil {
			err := w.take(answer)
			w.taken <- err
			if err != nil {
				_ = m.Respond([]byte(notTaken))
				return
			}
		}
	}
	_ = m.Respond(nil)
	_, _ = s.remove(ctx, id), s.remove(ctx, jobFile(id))
}

// notTaken is the reply to a worker whose answer could not be saved. An empty one means success.
const notTaken = "not taken"

// Load says how busy the workers are.
type Load struct {
	Idle    int // jobs that workers wait for
	Running int // jobs that workers have
	Waiting int // jobs that wait for workers
}

// Load returns how busy the workers of all senders are.
func (s *Sender) Load(ctx context.Context) (Load, error) {
	workers, err := s.stream.Consumer(ctx, platform)
	if errors.Is(err, jetstream.ErrConsumerNotFound) {
		return Load{Waiting: 1}, nil // there was never a worker
	}
	if err != nil {
		return Load{}, err
	}
	info := workers.CachedInfo()
	return Load{Idle: info.NumWaiting, Running: info.NumAckPending, Waiting: int(info.NumPending)}, nil
}

// explain names the queue in an error, and what to do about it.
func (s *Sender) explain(err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, jetstream.ErrStreamNotFound), errors.Is(err, jetstream.ErrBucketNotFound):
		return fmt.Errorf("the queue at %s has lost its data; run the sweep again, which goes on after the last seeds that were saved", s.q.name)
	}
	return fmt.Errorf("the queue at %s: %w", s.q.name, err)
}
