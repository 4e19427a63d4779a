package script

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hmdsefi/faultline/scenario/internal/judge"
)

func TestValuesAreEscapedForTheirPlace(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		_, _ = fmt.Fprintf(w, "%s|%s|%s", r.RequestURI, strings.Join(r.Header["X"], ","), body)
	}))
	defer server.Close()
	known := Session{Values: map[string]Value{
		"v":    {text: `a/"b" &c`},
		"n":    {text: "7"},
		"link": {text: "http://elsewhere/v1/orders/7?full=1"},
		"next": {text: "8", base: &url.URL{Path: "/v1/orders/new"}},
	}}
	api := new(Scenario).HTTP(server.URL + "/v1")
	api.Step("POST /", "").Save("n", "$.id")
	for step, want := range map[*Step]string{
		api.Step("PUT /{{v}}?q={{v}}", ""):                         `/v1/a%2F%22b%22%20&c?q=a%2F%22b%22+%26c||`,
		api.Step("PUT /", `{"a":"\"{{v}}","b":{{n}},"c":{{v}}}`):   `/v1/||{"a":"\"a/\"b\" \u0026c","b":7,"c":"a/\"b\" \u0026c"}`,
		api.Step("PUT /", "{{v}} {{ .Template }}", "X: tag {{n}}"): `/v1/|tag 7|a/"b" &c {{ .Template }}`,
		api.Form("POST /", url.Values{"f": {"= {{v}}"}}):           `/v1/||f=%3D+a%2F%22b%22+%26c`,
		api.Step("DELETE {{link}}", ""):                            `/v1/orders/7?full=1||`,
		api.Step("PUT {{next}}/pay", ""):                           `/v1/orders/8/pay||`,
		api.Step("PUT /{{ n }}", "{{.n}} {{ n }}"):                 `/v1/7||7 7`,
		api.Form("POST /", url.Values{"f": {"{{ n }}"}}):           `/v1/||f=7`,
		api.Step("PUT /a?q=green tea HTTP/1.1 ", ""):               `/v1/a?q=green%20tea||`,
		api.Step("PUT /", "", "X: 1", "X: 2"):                      `/v1/|1,2|`,
	} {
		if got := step.CallWith(step.Do, known, 0, time.Hour); string(got.Body) != want {
			t.Errorf("%s sends %s %v, want %s", step.Name, got.Body, got, want)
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
	saved := Session{}.With(step.CallWith(step.Do, Session{}, 0, time.Hour))
	if got, want := string(step.CallWith(step.Do, saved, 0, time.Hour).Body), `own=1; empty=; quoted="q"`; got != want {
		t.Errorf("the cookies are %s, want %s", got, want)
	}
}

func TestAnswersThatCannotBeUsed(t *testing.T) {
	if got := answerOf(make([]byte, LargestAnswer+1), nil); !strings.Contains(got.Mistake, "1 MiB") {
		t.Errorf("a large answer gives %q", got.Mistake)
	}
	got := answerOf(map[string]int{"id": 7}, nil)
	got.Keep([]judge.Save{{Name: "order", From: "number"}})
	if want := `an answer without "number" ({id: 7})`; got.String() != want {
		t.Errorf("a wrong path gives %q, want %q", got, want)
	}
}

func TestMistakesNameTheirLine(t *testing.T) {
	for want, add := range map[string]func(*Scenario){
		"is no base URL":   func(s *Scenario) { s.HTTP("app:8080") },
		"is not a request": func(s *Scenario) { s.HTTP("http://app").Read("/orders") },
		"is not a header":  func(s *Scenario) { s.HTTP("http://app").Read("POST /search", `{"all": true}`) },
		"needs a Field":    func(s *Scenario) { s.HTTP("http://app").Upload("POST /", File{}, nil) },
		"cannot save":      func(s *Scenario) { s.HTTP("http://app").Step("POST /", "").Save("id", "$.items[*].id") },
		"the unknown read": func(s *Scenario) {
			s.HTTP("http://app").Step("POST /", "")
			s.HTTP("http://app").Read("GET /")
			s.AtLeastOnce("mails")
		},
		"a function":    func(s *Scenario) { s.Step("pay", nil) },
		"saves a value": func(s *Scenario) { s.HTTP("http://app").Step("POST /", "").Save("{{id}}", "id") },
	} {
		s := new(Scenario)
		add(s)
		if got := fmt.Sprint(s.Finish()); !strings.Contains(got, want) || !strings.Contains(got, "http_test.go:") {
			t.Errorf("the error is %q, want its line and %q", got, want)
		}
	}
}

func TestCookiesKeepTheirPathAndExpire(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		signIn := &Answer{}
		for _, set := range []*http.Cookie{
			{Name: "sid", Value: "1", Path: "/", Domain: "shop.example.com", Secure: true},
			{Name: "sid", Path: "/old", MaxAge: -1},
			{Name: "admin", Value: "2", Path: "/admin", MaxAge: 60},
		} {
			signIn.Supplies.Cookies = append(signIn.Supplies.Cookies, cookieOf(1, &url.URL{Path: "/login"}, set))
		}
		expect := func(api int, path, want string) {
			t.Helper()
			if got, _ := (Session{}).With(signIn).cookiesFor(api, &url.URL{Path: path}); fmt.Sprint(got) != want {
				t.Errorf("API %d sends %v to %s, want %s", api, got, path, want)
			}
		}
		expect(1, "/", "[sid=1]")
		expect(1, "/admin/users", "[admin=2 sid=1]")
		expect(2, "/", "[]")
		time.Sleep(2 * time.Minute)
		expect(1, "/admin/users", "[sid=1]")
	})
}

func TestUploadWithTokenOfForm(t *testing.T) {
	page := answerOf(`<form><input type="hidden" name="csrf" value="a&amp;b"></form>`, nil)
	page.Keep([]judge.Save{{Name: "token", From: "Form: csrf"}})
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		file, header, err := r.FormFile("file")
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		content, _ := io.ReadAll(file)
		_, _ = fmt.Fprintf(w, "%s|%s|%s", r.FormValue("csrf"), header.Filename, content)
	}))
	defer server.Close()
	file := File{Field: "file", Name: `my "notes".txt`, Content: "{{text}}"}
	step := new(Scenario).HTTP(server.URL).Upload("POST /", file, url.Values{"csrf": {"{{token}}"}})
	got := step.CallWith(step.Do, Session{}.With(page), 0, time.Hour)
	if want := `a&b|my "notes".txt|{{text}}`; string(got.Body) != want {
		t.Errorf("the server got %s %v, want %s", got.Body, got, want)
	}
}
