package fate

import "testing"

func TestFirstFrames(t *testing.T) {
	const settings = "\x00\x00\x00\x04\x00\x00\x00\x00\x00"
	for data, want := range map[string]bool{
		preface + settings:                     true,
		settings:                               true,
		"\x17\x03\x03\x00\x13a session ticket": false,
		"GET / HTTP/1.1\r\n":                   false,
		"ok":                                   false,
	} {
		if frames, ok := firstFrames([]byte(data)); ok != want || ok && string(frames) != settings {
			t.Errorf("%q begins with %q (%v)", data, frames, ok)
		}
	}
}

func TestChecksumIgnoresOnlyTheOrder(t *testing.T) {
	sum := checksum([]byte("a=1 b=2"))
	if sum != checksum([]byte("b=2 a=1")) || sum == checksum([]byte("a=1 b=3")) || sum == checksum([]byte("a=1 b=2\x00")) {
		t.Error("the checksum does not tell equal messages from others")
	}
}
