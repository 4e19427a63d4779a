package verdicts

import "testing"

func TestCReads(t *testing.T) {
	if act(0) != 0 {
		t.Fatal("the file cannot be read")
	}
}

func TestFailsWithCFile(*testing.T)      { act(1) }
func TestFailsWithCSocket(*testing.T)    { act(2) }
func TestFailsWithCUnlink(*testing.T)    { act(3) }
func TestFailsWithCThread(*testing.T)    { act(4) }
func TestFailsWithItsProcess(*testing.T) { act(5) }
