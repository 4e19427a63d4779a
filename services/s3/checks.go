package s3

import (
	"bytes"
	"encoding/xml"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/johannesboyne/gofakes3"
)

// refusal is an error as S3 sends it.
type refusal = gofakes3.ErrorResponse

func refuse(code gofakes3.ErrorCode) *refusal { return &refusal{Code: code, Message: code.Message()} }

// refuseUnsupported refuses by name what gofakes3 would ignore or misread.
func refuseUnsupported(r *request) *refusal {
	query, what := r.URL.Query(), ""
	header := slices.IndexFunc(unsupportedHeaders, func(name string) bool { return r.Header.Get(name) != "" })
	switch i := slices.IndexFunc(unsupported, query.Has); {
	case i >= 0:
		what = "the subresource " + unsupported[i]
	case header >= 0:
		what = "the header " + unsupportedHeaders[header]
	case r.reads() && query.Has("partNumber"):
		what = "reading one part of an object; use Range"
	case r.upload != "" && r.Header.Get("X-Amz-Copy-Source") != "":
		what = "UploadPartCopy"
	case query.Has("delete") && bytes.Contains(r.body, []byte("<ETag>")):
		what = "DeleteObjects with ETags; use DeleteObject with If-Match"
	default:
		return nil
	}
	return &refusal{Code: gofakes3.ErrNotImplemented, Message: "not simulated: " + what}
}

// checkPartSizes refuses to complete an upload whose parts are too small.
func (s *store) checkPartSizes(r *request) *refusal {
	var list gofakes3.CompleteMultipartUploadRequest
	if !r.completesUpload() {
		return nil
	}
	if err := xml.Unmarshal(r.body, &list); err != nil || len(list.Parts) == 0 {
		return refuse(gofakes3.ErrMalformedXML)
	}
	for _, p := range list.Parts[:len(list.Parts)-1] {
		if size, ok := s.partSizes[part{r.upload, strconv.Itoa(p.PartNumber)}]; ok && size < minPartSize {
			return &refusal{Code: entityTooSmall, Message: "each part but the last must have at least 5 MiB"}
		}
	}
	return nil
}

const entityTooSmall gofakes3.ErrorCode = "EntityTooSmall"

// status returns the HTTP status of an error, also of those that gofakes3 does not know.
func status(code gofakes3.ErrorCode) int {
	if code == entityTooSmall {
		return http.StatusBadRequest
	}
	return code.Status()
}

// checkConditions evaluates the conditions on a request's object, and removes them from the request.
func (s *store) checkConditions(r *request, writesBefore int) *refusal {
	s.translateCopySource(r.Header)
	match, noneMatch := r.Header.Get("If-Match"), r.Header.Get("If-None-Match")
	r.Header.Del("If-Match")
	r.Header.Del("If-None-Match")
	etag, modified := s.stat(r.object)
	unmodifiedSince, err := http.ParseTime(r.Header.Get("If-Unmodified-Since"))
	switch {
	case match != "" && etag == "":
		return refuse(gofakes3.ErrNoSuchKey)
	case !r.reads() && match+noneMatch != "" && s.writes[r.object] != writesBefore:
		return refuse(gofakes3.ErrConditionalRequestConflict)
	case !r.reads() && noneMatch != "" && noneMatch != "*":
		return &refusal{Code: gofakes3.ErrNotImplemented, Message: "S3 supports only * as If-None-Match of a write"}
	case match != "" && !matches(match, etag),
		match == "" && r.reads() && err == nil && modified.After(unmodifiedSince),
		!r.reads() && matches(noneMatch, etag):
		return refuse(gofakes3.ErrPreconditionFailed)
	case matches(noneMatch, etag):
		return refuse(gofakes3.ErrNotModified)
	case noneMatch != "":
		r.Header.Del("If-Modified-Since") // the ETag has decided
	}
	return nil
}

// matches reports whether an object exists and a list of ETags has its ETag. Clients may leave out the quotes.
func matches(list, etag string) bool {
	return etag != "" && slices.ContainsFunc(strings.Split(list, ","), func(tag string) bool {
		return tag == "*" || strings.Trim(tag, `" `) == strings.Trim(etag, `"`)
	})
}

// translateCopySource rewrites the conditions on the multipart source of a copy to the ETag that gofakes3 knows.
func (s *store) translateCopySource(h http.Header) {
	path, _ := url.QueryUnescape(h.Get("X-Amz-Copy-Source")) // gofakes3 reports a bad path
	bucket, key, _ := strings.Cut(strings.TrimPrefix(path, "/"), "/")
	m := s.multiparts[object{bucket, key}]
	for _, name := range []string{"X-Amz-Copy-Source-If-Match", "X-Amz-Copy-Source-If-None-Match"} {
		if m != nil && matches(h.Get(name), m.etag) {
			h.Set(name, m.hash)
		}
	}
}
