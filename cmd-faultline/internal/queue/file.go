package queue

import (
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"io"
	"os"
	"sync"
	"time"

	"github.com/nats-io/nats.go/jetstream"
)

// Put gives workers a file. If the connection is lost meanwhile, it begins again.
func (s *Sender) Put(ctx context.Context, name string, file io.ReadSeeker) error {
	ctx, stop := context.WithTimeout(ctx, fileTime)
	defer stop()
	for {
		lost, err := s.put(ctx, name, file)
		if err == nil {
			s.q.stored()
			return nil
		}
		if !lost || ctx.Err() != nil {
			return cmp.Or(s.q.Stalled(), s.explain(err))
		}
		pause(ctx)
		if _, err := file.Seek(0, io.SeekStart); err != nil {
			return err
		}
	}
}

// put tries it once, and reports whether the connection was lost.
func (s *Sender) put(ctx context.Context, name string, file io.Reader) (lost bool, err error) {
	before := s.q.nc.Stats().Reconnects
	ctx, giveUp := s.q.untilReconnect(ctx)
	var watcher sync.WaitGroup
	watcher.Go(func() { s.watchUpload(ctx) })
	_, err = s.files.Put(ctx, jetstream.ObjectMeta{Name: name}, file)
	giveUp()
	watcher.Wait()
	return s.q.nc.Stats().Reconnects != before || !s.q.nc.IsConnected(), err
}

// watchUpload warns if the object store stops growing before the context ends.
func (s *Sender) watchUpload(ctx context.Context) {
	stall, size := s.q.newStall(), uint64(0)
	for pause(ctx); ctx.Err() == nil; pause(ctx) {
		switch now, err := s.size(ctx); {
		case err != nil: // on a slow link, the request waits behind the upload
		case now != size:
			stall, size = s.q.newStall(), now
		default:
			stall.failed()
		}
	}
}

// size returns how many bytes the object store holds. It uses a handle of its own, because Status
// changes its handle without a lock.
func (s *Sender) size(ctx context.Context) (uint64, error) {
	ctx, stop := context.WithTimeout(ctx, callTime)
	defer stop()
	files, err := s.q.js.ObjectStore(ctx, bucketPrefix+s.id)
	if err != nil {
		return 0, err
	}
	status, err := files.Status(ctx)
	if err != nil {
		return 0, err
	}
	return status.Size(), nil
}

// remove removes a file, and then the marker that the object store leaves in its place. Otherwise the
// server's memory would grow with each job. The library has no call for that, so this relies on
// the names of the stream and its subjects, which all NATS clients share.
func (s *Sender) remove(ctx context.Context, name string) error {
	if err := s.files.Delete(ctx, name); err != nil {
		return err
	}
	bucket := bucketPrefix + s.id
	stream, err := s.q.js.Stream(ctx, "OBJ_"+bucket)
	if err != nil {
		return err
	}
	return stream.Purge(ctx, jetstream.WithPurgeSubject("$O."+bucket+".M."+base64.URLEncoding.EncodeToString([]byte(name))))
}

// errSilent ends the reading of a file that does not get on. The library keeps waiting for the rest
// if the server restarts meanwhile.
var errSilent = errors.New("the queue has sent nothing for too long")

// File writes a file of the job's sender to w. If it fails, a part can be written.
func (j *Job) File(name string, w io.Writer) error { return j.file(j.Context, name, w) }

func (j *Job) file(ctx context.Context, name string, w io.Writer) error {
	ctx, stop := context.WithTimeout(ctx, fileTime)
	defer stop()
	ctx, giveUp := context.WithCancelCause(ctx)
	defer giveUp(nil)
	patience := j.q.DeadAfter / 2
	silence := time.AfterFunc(patience, func() { giveUp(errSilent) })
	defer silence.Stop()
	err := j.read(untilSilence{ctx, patience}, name, writerFunc(func(p []byte) (int, error) {
		silence.Reset(patience)
		return w.Write(p)
	}))
	switch {
	case err != nil && ctx.Err() != nil:
		return context.Cause(ctx)
	case errors.Is(err, os.ErrDeadlineExceeded):
		return errSilent
	}
	return err
}

func (j *Job) read(ctx context.Context, name string, w io.Writer) error {
	files, err := j.q.js.ObjectStore(ctx, bucketPrefix+j.sender)
	if err != nil {
		return err
	}
	file, err := files.Get(ctx, name)
	if err != nil {
		return err
	}
	defer func() { _ = file.Close() }()
	_, err = io.Copy(w, file)
	return err
}

// untilSilence is a context for reading a file. The library waits for the next part until the
// deadline, and does not notice before that the context has ended.
type untilSilence struct {
	context.Context
	patience time.Duration
}

// Deadline returns that of the next part.
func (u untilSilence) Deadline() (time.Time, bool) { return time.Now().Add(u.patience), true }

type writerFunc func(p []byte) (int, error)

// Write calls the function.
func (f writerFunc) Write(p []byte) (int, error) { return f(p) }
