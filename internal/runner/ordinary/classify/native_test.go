package classify

import "testing"

func TestHeadlineOfAnExample(t *testing.T) {
	found := Native([]NativeFailure{{Test: "ExampleSum", Output: "got:\nodd\nwant:\neven\n"}}, nil)
	if want := "ExampleSum does not print what its Output comment says"; found[0].Headline != want {
		t.Errorf("got %q, want %q", found[0].Headline, want)
	}
}
