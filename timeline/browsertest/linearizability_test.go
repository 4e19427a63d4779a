package browsertest

import (
	"errors"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/check/linear"
	"github.com/hmdsefi/faultline/history"
)

// TestHostileValues: what clients wrote and read is text on linearizability.html, also in the
// boxes that come up beside the pointer.
func TestHostileValues(t *testing.T) {
	slow(t)
	const image = `<img src=x onerror=alert(1)>`
	event := uint64(0)
	h := history.New(func() (time.Duration, uint64) { event++; return time.Duration(event), event })
	h.Invoke("a", "write", image).OK(nil)
	h.Invoke("b", "read", nil).OK("other")
	model := linear.Register(func(op *history.Operation) linear.Call {
		if op.Function == "write" {
			return linear.Write("x", op.Input)
		}
		return linear.Read("x", op.Output)
	})
	var v *linear.Violation
	if !errors.As(model.Check(h.All()), &v) {
		t.Fatal("no violation")
	}
	b := open(t, v.Artifacts()["linearizability.html"], options{ready: "document.querySelector('rect')"})
	boxes := b.text(`(() => {
		let text = "";
		for (const e of document.querySelectorAll("rect")) {
			for (const kind of ["mouseover", "mouseenter", "mousemove"]) {
				e.dispatchEvent(new MouseEvent(kind, { bubbles: true, clientX: 200, clientY: 200 }));
				text += document.body.innerText;
			}
		}
		return text.includes("<img src=x");
	})()`)
	if boxes != "true" {
		t.Error("no box shows the value")
	}
	b.expect("document.querySelectorAll('img').length", "0")
	b.clean()
}
