package cli

import (
	"strings"
	"testing"
)

func TestMainHelpListsEachCommandOnce(t *testing.T) {
	root := newRoot(&session{})
	for _, c := range root.Commands() {
		if n := strings.Count(commandsByTask(root), "\n    "+c.Use+" "); n != 1 && !c.Hidden {
			t.Errorf("%s is listed %d times; put it into one of the tasks", c.Name(), n)
		}
	}
}
