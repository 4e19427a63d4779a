package s3_test

import (
	"errors"
	"fmt"
	"html"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/services/s3"
)

// The tests with the AWS SDK are in docs/examples/services.

type answer struct {
	status     int
	etag, body string
}

// call sends a request. headers are names and values in turn.
func call(method, key, body string, headers ...string) answer {
	req, err := http.NewRequest(method, "http://s3/bucket/"+key, strings.NewReader(body))
	if err != nil {
		panic(err)
	}
	for req.Close = true; len(headers) > 0; headers = headers[2:] {
		req.Header.Set(headers[0], headers[1])
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		panic(err)
	}
	defer func() { _ = resp.Body.Close() }()
	text, _ := io.ReadAll(resp.Body)
	return answer{resp.StatusCode, resp.Header.Get("ETag"), string(text)}
}

func (a answer) field(name string) string {
	_, text, _ := strings.Cut(a.body, "<"+name+">")
	text, _, _ = strings.Cut(text, "<")
	return html.UnescapeString(text)
}

// upload sends the parts of an object, and returns the function that completes it.
func upload(key string, parts ...string) func(headers ...string) answer {
	at, list := key+"?uploadId="+call("POST", key+"?uploads", "").field("UploadId"), ""
	for i, part := range parts {
		list += fmt.Sprintf("<Part><PartNumber>%d</PartNumber><ETag>%s</ETag></Part>", i+1, call("PUT", fmt.Sprint(at, "&partNumber=", i+1), part).etag)
	}
	return func(headers ...string) answer {
		return call("POST", at, "<CompleteMultipartUpload>"+list+"</CompleteMultipartUpload>", headers...)
	}
}

// race sends two requests at once, and returns their statuses in ascending order.
func race(request func(key string) answer) any {
	other := make(chan int)
	go func() { other <- request("a").status }()
	a, b := request("b").status, <-other
	return []int{min(a, b), max(a, b)}
}

// The expected results are those of Amazon's documentation. The object k exists, and the store restarts at 30s.
func TestAsS3(t *testing.T) {
	faultline.ContinueSimulated(t)
	const etag, stale = `"9e3669d19b675bd57058fd4664205d2a"`, `"0123"` // of k
	const multipartETag = `"afdda299bfdcc7de6270c159b0f37bb8-1"`
	for _, c := range []struct {
		name, want string
		run        func() any
	}{
		{"stale delete", "[412 200]", func() any {
			return []int{call("DELETE", "k", "", "If-Match", stale).status, call("GET", "k", "").status}
		}},
		{"current delete", "[204 404]", func() any {
			return []int{call("DELETE", "k", "", "If-Match", etag).status, call("GET", "k", "").status}
		}},
		{"stale get", "412", func() any { return call("GET", "k", "", "If-Match", stale).status }},
		{"unchanged get", "304" + etag, func() any { a := call("GET", "k", "", "If-None-Match", etag); return fmt.Sprint(a.status, a.etag) }},
		{"changed since", "412", func() any {
			return call("HEAD", "k", "", "If-Unmodified-Since", "Fri, 01 Jan 1999 00:00:00 GMT").status
		}},
		{"put on a missing key", "404", func() any { return call("PUT", "new", "v", "If-Match", stale).status }},
		{"create twice", "412", func() any { return upload("k", "v")("If-None-Match", "*").status }},
		{"concurrent puts", "[200 409]", func() any {
			return race(func(v string) answer { return call("PUT", "k", v, "If-Match", etag) })
		}},
		{"concurrent copies", "[200 409]", func() any {
			return race(func(string) answer {
				return call("PUT", "new", "", "X-Amz-Copy-Source", "bucket/k", "If-None-Match", "*")
			})
		}},
		{"multipart ETag", fmt.Sprint([]string{multipartETag, multipartETag, multipartETag}), func() any {
			return []string{upload("k", "v")().field("ETag"), call("HEAD", "k", "").etag, call("GET", "", "").field("ETag")}
		}},
		{"conditions on a multipart object", "[200 412 200 412]", func() any {
			upload("k", "v")()
			return []int{call("PUT", "copy", "", "X-Amz-Copy-Source", "bucket/k", "X-Amz-Copy-Source-If-Match", multipartETag).status,
				call("PUT", "k", "v", "If-Match", etag).status, call("PUT", "k", "v", "If-Match", multipartETag).status, call("PUT", "k", "v", "If-Match", multipartETag).status}
		}},
		{"small parts", "400 EntityTooSmall", func() any { a := upload("k", "a", "b")(); return fmt.Sprint(a.status, " ", a.field("Code")) }},
		{"small last part", "200", func() any { return upload("k", strings.Repeat("a", 5<<20), "b")().status }},
		{"upload across a restart", "200", func() any { complete := upload("k", "v"); time.Sleep(40 * time.Second); return complete().status }},
		{"upload completed twice", multipartETag, func() any { complete := upload("k", "v"); complete(); return complete().field("ETag") }},
		{"upload after a conflict", "[409 404]", func() any {
			complete := upload("k", "v")
			go call("PUT", "k", "v")
			time.Sleep(2 * time.Millisecond)
			return []int{complete("If-Match", etag).status, complete("If-Match", etag).status}
		}},
		{"locks, appends and parts are refused", "[501 501 501]", func() any {
			return []int{call("PUT", "k", "w", "X-Amz-Object-Lock-Mode", "COMPLIANCE").status,
				call("PUT", "k", "w", "X-Amz-Write-Offset-Bytes", "1").status, call("GET", "k?partNumber=2", "").status}
		}},
		{"pages", "true", func() any {
			call("PUT", "l", "v")
			return call("GET", "?list-type=2&max-keys=1", "").field("IsTruncated")
		}},
		{"retention is refused", "501 v", func() any {
			return fmt.Sprint(call("PUT", "k?retention", "<x/>").status, " ", call("GET", "k", "").body)
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			faultline.Run(t, faultline.Options{Seeds: 1, Duration: time.Minute}, func(w *faultline.World) {
				s3.Add(w, "s3", s3.Options{Buckets: []string{"bucket"}})
				w.Script(fault.Fault{Kind: fault.Kill, At: 30 * time.Second, For: time.Second, Target: fault.Target{Nodes: []string{"s3"}}})
				result := errors.New("the client has not finished")
				w.GoClient("client", func(*faultline.Client) {
					time.Sleep(time.Second)
					call("PUT", "k", "v")
					if got := fmt.Sprint(c.run()); got == c.want {
						result = nil
					} else {
						result = fmt.Errorf("got %s, want %s", got, c.want)
					}
				})
				w.Final("as S3", func() error { return result })
			})
		})
	}
}
