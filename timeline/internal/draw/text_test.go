package draw

import (
	"testing"

	"github.com/hmdsefi/faultline/artifact"
)

func TestLongNameUsesTheRoomOfAShortName(t *testing.T) {
	if got := Actor(artifact.Step{Kind: artifact.StepRequest, Node: "subscriber-roaming", To: "kv-0"}); got != "subscriber-roaming → kv-0" {
		t.Errorf("got %q", got)
	}
}
