package curl

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"os/exec"
	"strings"
	"testing"
)

// The service gives other values than the recorded run has had. The ID 1 is a quantity too.
func TestCommandsUseTheValuesOfTheService(t *testing.T) {
	for _, program := range []string{"sh", "curl", "jq"} {
		if _, err := exec.LookPath(program); err != nil {
			t.Skip(err)
		}
	}
	received := make(chan string, 3)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/new":
			w.Header().Set("Location", "https://example.com/items/77")
			w.Header().Set("Set-Cookie", "sid=real; Path=/")
			_, _ = io.WriteString(w, `{"items": [{"item-id": 77}]}`)
		case "/form":
			_, _ = io.WriteString(w, "<input name=\"a\" value=\"b\">\n<input value=\"x+y=\"\n name=\"csrf\">")
		default:
			body, _ := io.ReadAll(r.Body)
			received <- fmt.Sprintf("%s %s %s %s", r.RequestURI, r.Header.Get("Cookie"), r.Header.Get("Item"), body)
		}
	}))
	defer server.Close()

	id := Value{Name: "id", Text: "1", Keys: []string{"items", "0", "item-id"}}
	link := Value{Name: "link", Text: "https://example.com/items/1", Header: "location"}
	token := Value{Name: "token", Text: "old", Input: "csrf"}
	create, form := exchange("POST", "http://app/new", ""), exchange("GET", "http://app/form", "")
	create.Saves, form.Saves = []Value{id, link}, []Value{token}
	create.Response.Header, create.Response.Body = []string{"Set-Cookie: sid=old; Path=/"}, `{"items": [{"item-id": 1}]}`
	using := func(v Value, target, body string, header ...string) Call {
		fill := func(text string) Call {
			r := strings.NewReplacer("{{}}", text, "{{escaped}}", url.QueryEscape(text))
			return exchange("PUT", "http://app"+r.Replace(target), r.Replace(body), strings.Split(r.Replace(strings.Join(header, "\n")), "\n")...)
		}
		c := fill(v.Text)
		c.Template, c.Uses = new(fill(v.Marker()).Exchange), []Value{v}
		return c
	}
	follow := exchange("GET", "http://app/items/1/x", "")
	follow.Template, follow.Uses, follow.IsLink = new(exchange("GET", "http://app/"+link.Marker()+"/x", "").Exchange), []Value{link}, true

	var script string
	for _, e := range Exchanges([]Call{
		create,
		form,
		using(id, "/v1/{{}}", `{"n": 1, "id": {{}}}`, "Cookie: sid=old", "Item: {{}}"),
		using(token, "/", "csrf={{escaped}}\r\n", "Item: none"),
		follow,
	}) {
		script += e.Curl + "\n"
	}
	cmd := exec.Command("sh", "-e", "-c", script)
	cmd.Env = []string{"BASE_URL=" + server.URL, "PATH=" + os.Getenv("PATH")}
	if out, err := cmd.CombinedOutput(); err != nil || len(received) != 3 {
		t.Fatalf("%s: %v\n%s", script, err, out)
	}
	for _, want := range []string{`/v1/77 sid=real 77 {"n": 1, "id": 77}`, "/  none csrf=x%2By%3D\r\n", "/items/77/x   "} {
		if got := <-received; got != want {
			t.Errorf("%s\nsends %q, want %q", script, got, want)
		}
	}
}
