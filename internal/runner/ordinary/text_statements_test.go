package ordinary

import (
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/internal/local"
)

func TestStatementsShowTheOverlapBeforeALongCleanup(t *testing.T) {
	order := &local.Order{Log: []*local.Statement{{Session: 1, Text: "INSERT", Overlaps: true}, {Session: 2, Text: "INSERT"}}}
	for range 2 * shownStatements {
		order.Log = append(order.Log, &local.Statement{Session: 1, Text: "TRUNCATE"})
	}
	var b strings.Builder
	writeStatements(&b, order)
	if !strings.Contains(b.String(), "session 1: INSERT\n  session 2: INSERT") || !strings.Contains(b.String(), "more statements") {
		t.Error(b.String())
	}
}
