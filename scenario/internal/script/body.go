package script

import (
	"compress/gzip"
	"errors"
	"io"
	"mime"
	"net/http"
	"strings"

	"github.com/hmdsefi/faultline/internal/textfile"
)

// readBody reads the body of a response or a request, and decodes it as its headers say. It stops after one byte more
// than [LargestAnswer].
func readBody(header http.Header, body io.Reader) ([]byte, error) {
	mediaType, _, _ := mime.ParseMediaType(header.Get("Content-Type")) // "" if there is none
	// net/http leaves a response compressed if the test has written its own Accept-Encoding.
	if namesGzip(header.Get("Content-Encoding")) || namesGzip(strings.TrimPrefix(mediaType, "application/")) {
		var err error
		if body, err = gzip.NewReader(body); errors.Is(err, io.EOF) {
			return nil, nil
		} else if err != nil {
			return nil, err
		}
	}
	data, err := io.ReadAll(io.LimitReader(body, LargestAnswer+1))
	if err != nil || len(data) > LargestAnswer || !isText(mediaType) {
		return data, err
	}
	text, err := textfile.Decode("the body", data)
	return []byte(text), err
}

func namesGzip(name string) bool {
	return strings.EqualFold(name, "gzip") || strings.EqualFold(name, "x-gzip")
}

func isText(mediaType string) bool {
	return strings.HasPrefix(mediaType, "text/") || strings.HasSuffix(mediaType, "json") || strings.HasSuffix(mediaType, "xml")
}
