package client

import (
	"fmt"
	"testing"
)

func TestReplicasWithAnIDFlag(t *testing.T) {
	var commands []command
	for _, id := range []string{"a", "b", "c"} {
		commands = append(commands, command{"node", []string{"-id=" + id}, []string{id}})
	}
	for second, want := range map[string]string{"b": "[[a b c]] []", "": "[] [a b c]"} {
		if got := fmt.Sprint(replicaSets(commands, nil, []string{second})); got != want {
			t.Errorf("with the second replica %q, the sets and the other servers are %s, want %s", second, got, want)
		}
	}
}
