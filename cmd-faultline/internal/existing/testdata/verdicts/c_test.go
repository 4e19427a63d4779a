package verdicts

import "testing"

func TestCReads(t *testing.T) {
	if act(0) != 0 {
		t.Fatal("the file cannot be read")
	}
}

func TestNeedsCFile(*testing.T)   { act(1) }
func TestNeedsCSocket(*testing.T) { act(2) }
func TestNeedsCUnlink(*testing.T) { act(3) }
func TestNeedsCThread(*testing.T) { act(4) }
