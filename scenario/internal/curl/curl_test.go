package curl

import (
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/artifact"
)

func exchange(method, address, body string, header ...string) Call {
	e := artifact.Exchange{Method: method, URL: address, Request: artifact.Payload{Header: header}}
	e.Request.SetBody([]byte(body))
	return Call{Exchange: e}
}

func TestCommands(t *testing.T) {
	list := Exchanges([]Call{
		exchange("POST", "http://a:80/orders", `{"n": 1}`, "Content-Type: application/json"),
		exchange("GET", "http://b:80/orders?all", ""),
		exchange("POST", "http://a:80/", strings.Repeat("x", artifact.MaxBody+1)),
		{Exchange: artifact.Exchange{Name: "a Go function"}},
		{Exchange: exchange("GET", "http://a:80/events", "").Exchange, IsStream: true},
	})
	for i, want := range []string{
		`curl -i -X POST "$BASE_URL/orders" \
  -H 'Content-Type: application/json' \
  --data-raw '{"n": 1}'`,
		`curl -i "${BASE_URL_2:-$BASE_URL}/orders?all"`,
		"",
		"",
		`curl -i --no-buffer --no-progress-meter --max-time 60 "$BASE_URL/events" &`,
	} {
		if list[i].Curl != want {
			t.Errorf("got %q, want %q", list[i].Curl, want)
		}
	}
}

// Only a real shell and a real curl can show that no text means something to them.
func TestCurlSendsTheSameRequest(t *testing.T) {
	if _, err := exec.LookPath("curl"); err != nil || runtime.GOOS == "windows" {
		t.Skip("the test needs sh and curl")
	}
	type request struct{ method, target, note, body, contentType string }
	received := make(chan request, 1)
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		received <- request{r.Method, r.RequestURI, r.Header.Get("Note"), string(body), r.Header.Get("Content-Type")}
	}))
	defer server.Close()
	for _, want := range []request{
		{method: "HEAD", target: "/a/../b"},
		{method: "GET", target: "/?a[1]=$HOME&b='`id`'", note: "it's\t$(id)", body: "@notes.txt"},
		{method: "PUT", target: "/", body: "it's \"$HOME\"\n\\n\n"},
		{method: "POST", target: "/", body: "--part\r\n100%s\x001\xff\\'\n"},
	} {
		list := Exchanges([]Call{exchange(want.method, "http://app"+want.target, want.body, "Note: "+want.note)})
		cmd := exec.Command("sh", "-c", list[0].Curl)
		cmd.Env = []string{"BASE_URL=" + server.URL, "PATH=" + os.Getenv("PATH")}
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%s: %v\n%s", list[0].Curl, err, out)
		}
		if got := <-received; got != want {
			t.Errorf("%s\nsends %q, want %q", list[0].Curl, got, want)
		}
	}
}

func TestRequestThatWasPassedOverHasNoCommand(t *testing.T) {
	got := Exchanges([]Call{
		{Exchange: artifact.Exchange{Method: "POST", URL: "http://follower/"}, IsPassedOver: true},
		{Exchange: artifact.Exchange{Method: "POST", URL: "http://leader/"}},
	})
	if want := `curl -i -X POST "$BASE_URL/"`; got[0].Curl != "" || got[1].Curl != want {
		t.Errorf("the commands are %q and %q, want only %q", got[0].Curl, got[1].Curl, want)
	}
}
