package suite

import (
	"slices"
	"testing"

	"github.com/hmdsefi/faultline/internal/protocol"
)

func TestOwnFindingsKeepOtherFailures(t *testing.T) {
	failed := func(name string, attrs ...protocol.Attr) *nativeTest {
		return &nativeTest{Subtest: protocol.Subtest{Name: name, Status: protocol.Failed, Attrs: attrs}}
	}
	got := ownFindings([]*nativeTest{
		failed("TestShop"),
		failed("TestShop/orders", protocol.Attr{Key: protocol.FindingAttr, Value: "an order is lost"}),
		failed("TestShop/orders/call_sites"),
		failed("TestShop/plain"),
		failed("TestShop/plain/inner"),
	})
	if want := []string{"an order is lost", "TestShop/plain fails"}; !slices.Equal(got, want) {
		t.Errorf("the findings are %q, want %q", got, want)
	}
}
