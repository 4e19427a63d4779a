package s3

import (
	"bytes"
	"cmp"
	"encoding/xml"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/johannesboyne/gofakes3"
	"github.com/johannesboyne/gofakes3/backend/s3mem"
)

const (
	writeTime   = 5 * time.Millisecond // during which a write can conflict with another
	minPartSize = 5 << 20              // of each part of an upload but the last
)

// unsupported are the subresources that gofakes3 would mistake for the bucket or the object itself.
var unsupported = strings.Fields(`accelerate analytics attributes cors encryption intelligent-tiering inventory legal-hold lifecycle logging
	metrics notification object-lock ownershipControls policy policyStatus publicAccessBlock renameObject replication requestPayment restore
	retention select torrent website`)

// unsupportedHeaders are those that gofakes3 would ignore, or keep as metadata.
var unsupportedHeaders = strings.Fields(`X-Amz-Object-Lock-Mode X-Amz-Object-Lock-Legal-Hold X-Amz-Bucket-Object-Lock-Enabled
	X-Amz-Write-Offset-Bytes X-Amz-If-Match-Size X-Amz-If-Match-Last-Modified-Time`)

// store is gofakes3 with the conditions, ETags and limits of S3.
type store struct {
	*s3mem.Backend
	next http.Handler

	mu         sync.Mutex            // makes each request atomic
	writes     map[object]int        // how many have succeeded
	multiparts map[object]*multipart // objects whose latest write was a multipart upload
	partSizes  map[part]int
}

type object struct{ bucket, key string }

type part struct{ upload, number string }

// multipart has the ETag of a multipart object, and the MD5 hash that gofakes3 takes for its ETag.
type multipart struct {
	etag, hash     string
	upload, result string // the ID of its upload, and the answer to the request that has completed it
}

// request is a request with its whole body.
type request struct {
	*http.Request
	object
	body   []byte
	upload string // ID of its multipart upload
}

func newStore(clock gofakes3.TimeSource) *store {
	s := &store{Backend: s3mem.New(s3mem.WithTimeSource(clock)), writes: map[object]int{}, multiparts: map[object]*multipart{}, partSizes: map[part]int{}}
	s.next = gofakes3.New(s, gofakes3.WithTimeSource(clock), gofakes3.WithoutVersioning()).Server()
	return s
}

func (s *store) ServeHTTP(w http.ResponseWriter, hr *http.Request) {
	r := &request{Request: hr, upload: hr.URL.Query().Get("uploadId")}
	r.bucket, r.key, _ = strings.Cut(strings.TrimPrefix(r.URL.Path, "/"), "/")
	s.mu.Lock()
	writesBefore := s.writes[r.object]
	s.mu.Unlock()
	var err error
	if r.body, err = io.ReadAll(r.Body); err != nil {
		panic(http.ErrAbortHandler)
	}
	if r.Body = io.NopCloser(bytes.NewReader(r.body)); !r.reads() {
		time.Sleep(writeTime)
	}
	response := s.answer(r, writesBefore) // recorded, so that a slow client does not hold the lock
	maps.Copy(w.Header(), response.Header())
	w.WriteHeader(response.Code)
	_, _ = response.Body.WriteTo(w)
}

func (r *request) reads() bool { return r.Method == http.MethodGet || r.Method == http.MethodHead }

func (r *request) completesUpload() bool { return r.upload != "" && r.Method == http.MethodPost }

// answer carries out a request. writesBefore counts the writes of its object when the request began.
func (s *store) answer(r *request, writesBefore int) *httptest.ResponseRecorder {
	s.mu.Lock()
	defer s.mu.Unlock()
	w := httptest.NewRecorder()
	if err := cmp.Or(refuseUnsupported(r), s.checkPartSizes(r), s.checkConditions(r, writesBefore)); err != nil {
		if etag, modified := s.stat(r.object); err.Code == gofakes3.ErrNotModified {
			w.Header().Set("ETag", etag)
			w.Header().Set("Last-Modified", modified.Format(http.TimeFormat))
		}
		if r.completesUpload() && err.Code == gofakes3.ErrConditionalRequestConflict { // the client must upload everything again
			abort := r.Clone(r.Context())
			abort.Method = http.MethodDelete
			s.next.ServeHTTP(httptest.NewRecorder(), abort)
		}
		w.WriteHeader(status(err.Code))
		_ = xml.NewEncoder(w).Encode(err)
		return w
	}
	if m := s.multiparts[r.object]; r.completesUpload() && m != nil && m.upload == r.upload { // a retry after a lost reply
		_, _ = w.WriteString(m.result)
		return w
	}
	if s.next.ServeHTTP(w, r.Request); w.Code >= http.StatusMultipleChoices && w.Code != http.StatusNotModified {
		return w
	}
	switch query := r.URL.Query(); {
	case r.reads():
		if hash := w.Header().Get("ETag"); hash != "" {
			w.Header().Set("ETag", s.etag(r.object, hash))
		}
	case r.completesUpload():
		var result gofakes3.CompleteMultipartUploadResult
		_ = xml.Unmarshal(w.Body.Bytes(), &result) // gofakes3 has written it
		s.wrote(r.object)
		hash, _ := s.stat(r.object)
		s.multiparts[r.object] = &multipart{result.ETag, hash, r.upload, w.Body.String()}
	case r.upload != "":
		size, err := strconv.Atoi(r.Header.Get("X-Amz-Decoded-Content-Length"))
		if err != nil {
			size = len(r.body)
		}
		s.partSizes[part{r.upload, query.Get("partNumber")}] = size
	case !query.Has("uploads") && !query.Has("tagging") && !query.Has("acl"):
		s.wrote(r.object)
	}
	return w
}

func (s *store) wrote(o object) {
	s.writes[o]++
	delete(s.multiparts, o)
}

// etag returns the ETag of an object that has this MD5 hash.
func (s *store) etag(o object, hash string) string {
	if m := s.multiparts[o]; m != nil && m.hash == hash {
		return m.etag
	}
	return hash
}

// stat returns the ETag of an object and the time of its last write. The ETag is empty if there is no such object.
func (s *store) stat(o object) (etag string, modified time.Time) {
	head, err := s.HeadObject(o.bucket, o.key)
	if err != nil {
		return "", modified
	}
	modified, _ = http.ParseTime(head.Metadata["Last-Modified"])
	return s.etag(o, gofakes3.FormatETag(head.Hash)), modified
}

// ListBucket lists objects with their ETags.
func (s *store) ListBucket(bucket string, prefix *gofakes3.Prefix, page gofakes3.ListBucketPage) (*gofakes3.ObjectList, error) {
	list, err := s.Backend.ListBucket(bucket, prefix, page)
	if err != nil {
		return nil, err
	}
	for _, c := range list.Contents {
		c.ETag = s.etag(object{bucket, c.Key}, c.ETag)
	}
	return list, nil
}
