package state

import (
	"fmt"
	"strings"
	"testing"
)

func TestFind(t *testing.T) {
	value := Parse([]byte(`{"id":1,"$id":2,"a.b":3,"c/d":{"e[0]":4},"items":[{"id":7}],"rows":[["a"]]}`))
	for want, paths := range map[string][]string{
		"1": {"id", ".id", "$.id", "/id", "$['id']"},
		"2": {"$id", "$.$id"},
		"3": {"a.b", `["a.b"]`, "/a.b"},
		"4": {"/c~1d/e[0]", "c/d['e[0]']"},
		"7": {"items.0.id", "items[0].id", "$.items[0].id", ".items.[0].id", "/items/0/id"},
		"a": {"rows.0.0"},
		"":  {"items.1.id", "items", "$"},
	} {
		for _, path := range paths {
			if got, ok := Find(value, path); got != want || ok != (want != "") || CheckPath(path) != nil {
				t.Errorf("%s is %q (%v, %v), want %q", path, got, ok, CheckPath(path), want)
			}
		}
	}
}

func TestCheckPath(t *testing.T) {
	for path, want := range map[string]string{
		"items[*].id":          "a wildcard",
		".items[].id":          "a wildcard",
		"items.*.id":           "a wildcard",
		"/items/*/id":          "a wildcard",
		"$..id":                "a recursive descent",
		"items[?(@.n == 1)].n": "a filter",
		"items.#(n==1).id":     "a filter",
		"items[0:2]":           "a range",
		"items[-1]":            "a negative index",
		"items[0":              "an unclosed bracket",
	} {
		if err := CheckPath(path); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("the error for %s is %v, want %s", path, err, want)
		}
	}
}

func TestFormValue(t *testing.T) {
	const page = `<META name=csrf content=a/b><script>if (a<b) "<input name=token value=script>"</script>
		<!-- <input name="token" value="comment"> -->
		<input @click="a > b" hidden value = 'x&#43;y' NAME="token"/><input name="blank">`
	for name, want := range map[string]string{"csrf": "a/b true", "token": "x+y true", "blank": " true", "no": " false"} {
		if value, ok := FormValue([]byte(page), name); fmt.Sprint(value, " ", ok) != want {
			t.Errorf("%s is %q (%v), want %s", name, value, ok, want)
		}
	}
}
