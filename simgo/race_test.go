package simgo

import "testing"

func TestRaceFailure(t *testing.T) {
	const report = `==================
WARNING: DATA RACE
Write at 0x00c000012345 by goroutine 8:
  shop.(*cart).add()
      /my src/cart_test.go:12 +0x44

Previous read at 0x00c000012345 by goroutine 81:
  shop.(*cart).total()
      /my src/cart_test.go:20 +0x30

Goroutine 81 (finished) created at:
  shop.serve()
      /my src/cart_test.go:31 +0x90`
	const stack = "write:\nshop.(*cart).add\n\t/my src/cart_test.go:12\n\n" +
		"earlier read by the goroutine started at cart_test.go:31:\nshop.(*cart).total\n\t/my src/cart_test.go:20\n"
	if f := raceFailure(report); f.Message != "the write at cart_test.go:12 races with an earlier read at cart_test.go:20" || f.Stack != stack {
		t.Errorf("%s\n%s", f.Message, f.Stack)
	}
	if f := raceFailure(""); f.Kind != KindRace || f.Message == "" {
		t.Errorf("without a report the failure is %+v", f)
	}
}

func TestFurtherRacesTakeOneLineEach(t *testing.T) {
	readAt := func(line string) string {
		return "WARNING: DATA RACE\nRead at 0x1 by goroutine 8:\n  shop.get()\n      /cart.go:" + line + " +0x44\n\n" +
			"Previous write at 0x1 by goroutine 9:\n  shop.put()\n      /cart.go:5 +0x30" + reportEnd
	}
	got := furtherRaces(readAt("11")+readAt("12")+readAt("11")+readAt("12"), raceFailure(readAt("11")).Message)
	const want = "faultline: a failing run has a further data race: the read at cart.go:12 races with an earlier write at cart.go:5\n"
	if got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
