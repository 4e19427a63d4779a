package fault

import (
	"strings"
	"testing"
)

func TestEndpointsOfOneLine(t *testing.T) {
	for requests, want := range map[string]int{
		"/orders/7 /orders/8":                            1,
		"/v1/orders /v2/orders":                          2,
		"/orders/7:pay /orders/8:pay /orders/7:cancel":   2,
		"/api?do=add&id=1 /api?do=add&id=2 /api?do=drop": 2,
		"/a /b /?a /?b /?c /?d /?e /?f /?g /?h /?i /?j":  2 + mostQueries + 1,
	} {
		var visits []*visit
		for target := range strings.FieldsSeq(requests) {
			visits = append(visits, &visit{endpoint: endpointOf("POST " + target)})
		}
		if got := len(byEndpoints(visits)); got != want {
			t.Errorf("%s are %d endpoints, want %d", requests, got, want)
		}
	}
}
