package scenario

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"time"
)

func TestValuesAreEscapedForTheirPlace(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		_, _ = fmt.Fprintf(w, "%s|%s|%s", r.RequestURI, r.Header.Get("X"), body)
	}))
	defer server.Close()
	known := values{"v": `a/"b" &c`, "n": "7", "link": "http://elsewhere/v1/orders/7?full=1"}
	api := new(Scenario).HTTP(server.URL + "/v1")
	for step, want := range map[*Step]string{
		api.Step("PUT /{{v}}?q={{v}}", ""):                         `/v1/a%2F%22b%22%20&c?q=a%2F%22b%22+%26c||`,
		api.Step("PUT /", `{"a":"\"{{v}}","b":{{n}},"c":{{v}}}`):   `/v1/||{"a":"\"a/\"b\" \u0026c","b":7,"c":"a/\"b\" \u0026c"}`,
		api.Step("PUT /", "{{v}} {{ .Template }}", "X: tag {{n}}"): `/v1/|tag 7|a/"b" &c {{ .Template }}`,
		api.Form("POST /", url.Values{"f": {"= {{v}}"}}):           `/v1/||f=%3D+a%2F%22b%22+%26c`,
		api.Step("DELETE {{link}}", ""):                            `/v1/orders/7?full=1||`,
	} {
		if got := step.call(known, 0, time.Hour); got.value != want {
			t.Errorf("%s sends %v %v, want %s", step.name, got.value, got, want)
		}
	}
}

func TestCookiesReturnAsTheyWereSet(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header()["Set-Cookie"] = []string{"empty=", "gone=x; Max-Age=0", `quoted="q"; Path=/`}
		_, _ = io.WriteString(w, r.Header.Get("Cookie"))
	}))
	defer server.Close()
	step := new(Scenario).HTTP(server.URL).Step("POST /", "", "Cookie: own=1")
	saved := step.call(nil, 0, time.Hour).saved
	if got, want := step.call(saved, 0, time.Hour).value, `own=1; empty=; quoted="q"`; got != want {
		t.Errorf("the cookies are %s, want %s", got, want)
	}
}

func TestAnswersThatCannotBeUsed(t *testing.T) {
	if got := answerOf(make([]byte, largestAnswer+1), nil); !strings.Contains(got.mistake, "1 MiB") {
		t.Errorf("a large answer gives %q", got.mistake)
	}
	got := answerOf(map[string]int{"id": 7}, nil)
	got.keep([]save{{"order", "number"}})
	if want := `an answer without "number" ({id: 7})`; got.String() != want {
		t.Errorf("a wrong path gives %q, want %q", got, want)
	}
}

func TestMistakesNameTheirLine(t *testing.T) {
	for want, add := range map[string]func(*Scenario){
		"is no base URL":   func(s *Scenario) { s.HTTP("app:8080") },
		"is not a request": func(s *Scenario) { s.HTTP("http://app").Read("/orders") },
		"is not a header":  func(s *Scenario) { s.HTTP("http://app").Read("POST /search", `{"all": true}`) },
		"a function":       func(s *Scenario) { s.Step("pay", nil) },
		"saves a value":    func(s *Scenario) { s.HTTP("http://app").Step("POST /", "").Save("{{id}}", "id") },
	} {
		s := new(Scenario)
		add(s)
		if got := fmt.Sprint(s.finish()); !strings.Contains(got, want) || !strings.Contains(got, "http_test.go:") {
			t.Errorf("the error is %q, want its line and %q", got, want)
		}
	}
}
