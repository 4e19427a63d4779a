package browsertest

import (
	"testing"

	"github.com/hmdsefi/faultline/artifact"
)

// Markup and escape sequences in a log line stay text, and a click on its time selects its event.
func TestLogs(t *testing.T) {
	slow(t)
	a := traffic(200)
	a.Logs = []artifact.LogLine{
		{Time: 1e6, Event: 5, Node: "n1", Boot: 1, Text: "<img src=x onerror=alert(1)> \x1b[31mred\x1b[2J", Gap: 7},
		{Time: 2e6, Event: 9, Node: "n2", Boot: 1, Text: "</script>"},
	}
	b := open(t, pageOf(t, a), options{})
	b.expect("(document.getElementById('tab-logs').click(), document.querySelectorAll('#panel-logs li').length)", "2")
	b.expect("document.querySelector('#panel-logs span').textContent", `<img src=x onerror=alert(1)> red\x1b[2J`) // only colors are left out
	b.expect("document.querySelector('#panel-logs p').textContent", "7 earlier lines of n1 did not fit")
	b.expect("document.querySelectorAll('img').length", "0")
	b.expect("(document.querySelector('#panel-logs button').click(), faultline.trace.event[faultline.selected])", "5")
	b.clean()
}
