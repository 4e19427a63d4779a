package verdicts

import "testing"

func TestCReads(t *testing.T) {
	if act(0) != 0 {
		t.Fatal("the file cannot be read")
	}
}

func TestNeedsCFile(*testing.T)          { act(1) }
func TestNeedsCSocket(*testing.T)        { act(2) }
func TestNeedsCUnlink(*testing.T)        { act(3) }
func TestNeedsCThread(*testing.T)        { act(4) }
func TestFailsWithItsProcess(*testing.T) { act(5) }

// One of these calls comes where the stack is about to grow.
func TestCAtEachDepth(t *testing.T) {
	var descend func(depth int)
	descend = func(depth int) {
		if depth > 0 {
			descend(depth - 1)
		} else if act(0) != 0 {
			t.Error("the file cannot be read")
		}
	}
	for depth := range 1000 {
		descend(depth)
	}
}
