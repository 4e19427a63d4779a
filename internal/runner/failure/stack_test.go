package failure

import (
	"testing"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// A stack begins below the frames that took it: at the user's code, or at ours if
// that has panicked.
func TestStackBeginsWithTheUser(t *testing.T) {
	const head, user = "goroutine 7 [running]:\n", "example.com/kv.(*Server).Receive(0x1)\n\t/kv/server.go:7\n"
	const ours = "runtime/debug.Stack()\n\t/go/stack.go:26\ngithub.com/hmdsefi/faultline/kernel.(*Sim).guarded.func1()\n\t/kernel/run.go:202\npanic({0x1?, 0x2?})\n\t/go/panic.go:8\n"
	const below = "github.com/hmdsefi/faultline/kernel.(*Sim).advance(0x1)\n\t/kernel/run.go:240\n"
	for in, want := range map[string]string{
		head + ours + user + below: head + user + below,
		head + user:                head + user,
		head + ours + below:        head + below,
		head + ours:                head + ours,
		"":                         "",
	} {
		if got := TrimInternalFrames(in); got != want {
			t.Errorf("got\n%s\nwant\n%s", got, want)
		}
	}
}

// What is printed of a stack ends where the simulator has called the code of the user.
func TestShortStackEndsAboveTheSimulator(t *testing.T) {
	const head, user = "goroutine 7 [running]:\n", "example.com/kv.(*Server).Receive(0x1)\n\t/kv/server.go:7"
	const simulator = "github.com/hmdsefi/faultline/kernel.(*Node).Deliver(...)\n\t/kernel/node.go:185\n" +
		"github.com/hmdsefi/faultline/internal/runner/world.(*execution).simulate({0x1})\n\t/execute.go:100\ncreated by main.main in goroutine 1\n\t/main.go:3"
	for in, want := range map[string]string{
		head + user + "\n" + simulator:                        head + user,
		head + user + "\n" + simulator + "\n\n" + head + user: head + user + "\n\n" + head + user,
		head + simulator: head + simulator,
		head + user + "\n" + simulator + "\n" + user + "\n": head + user + "\n" + simulator + "\n" + user,
		"": "",
	} {
		if got := ShortenStack(in); got != want {
			t.Errorf("got\n%s\nwant\n%s", got, want)
		}
	}
}

// The site of a panic in an ordinary program is the program's function, so that two panics have two
// signatures.
func TestPanicOfProgram(t *testing.T) {
	const head, user = "goroutine 7 [running, synctest bubble 1]:\n", "example.com/kv.(*Server).Get(0x1)\n\t/kv/server.go:7\n"
	const ours = "runtime/debug.Stack()\n\t/go/runtime/debug/stack.go:26\n" +
		"github.com/hmdsefi/faultline/simgo.(*Process).failed(0x1)\n\t/simgo/process.go:123\n" +
		"github.com/hmdsefi/faultline/simgo.(*Runtime).panicked(0x1)\n\t/simgo/process.go:106\npanic({0x1?, 0x2?})\n\t/go/runtime/panic.go:8\n"
	if got, want := userFrame(head+ours+user), "example.com/kv.(*Server).Get"; got != want {
		t.Errorf("the site is %s, want %s", got, want)
	}
	if got := TrimInternalFrames(head + ours + user); got != head+user {
		t.Errorf("the stack is\n%s", got)
	}
}

// A loop has one site wherever it was stopped. Real I/O has the site of the call.
func TestSiteOfStoppedGoroutine(t *testing.T) {
	const inner = "example.com/kv.(*Log).next\n\t/example.com/kv/log.go:3\n"
	const outer = "example.com/kv.compact\n\t/example.com/kv/log.go:9\n" +
		"github.com/hmdsefi/faultline/simgo.(*Process).Start.func1\n\t/simgo/process.go:80\n"
	for _, c := range []struct{ kind, stack, want string }{
		{simgo.KindLoop, inner + outer, "example.com/kv.compact"},
		{simgo.KindLoop, outer, "example.com/kv.compact"},
		{simgo.KindRealIO, inner + outer, "example.com/kv.(*Log).next"},
		{simgo.KindRealIO, "", "it waits"},
	} {
		if got := Site(&kernel.Failure{Kind: c.kind, Stack: c.stack, Message: "it waits"}); got != c.want {
			t.Errorf("%s: the site is %q, want %q, in\n%s", c.kind, got, c.want, c.stack)
		}
	}
}
