package same

import (
	"os"
	"testing"
)

// TestExisting knows nothing of faultline. debug_test.go runs it with faultline test.
func TestExisting(t *testing.T) {
	if planted := os.Getenv("PLANTED"); planted != "" {
		t.Fatal("it is planted:", planted)
	}
}
