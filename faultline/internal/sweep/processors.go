package sweep

import (
	"fmt"
	"runtime"
	"strconv"
	"strings"
)

// A simulation uses one processor. With more, the Go runtime wakes threads for the garbage collector and
// for each run, and takes the processors of the other workers. So each worker limits GOMAXPROCS to its
// share. Callbacks could notice that. If the first seed has another trace under the limit, the limit is lifted.

// processorsMark begins a line that sets GOMAXPROCS in a worker.
const processorsMark = "processors "

// setProcessors obeys such a line. It reports false for other lines.
func setProcessors(line string) bool {
	number, ok := strings.CutPrefix(line, processorsMark)
	if n, err := strconv.Atoi(number); ok && err == nil {
		runtime.GOMAXPROCS(n)
	}
	return ok
}

// shareOfProcessors returns the limit for each of that many workers. It is 0 if there is no limit, or
// if no seed is compared.
func shareOfProcessors(workers int, lead *leadRun) int {
	if all := runtime.GOMAXPROCS(0); all > 1 && lead != nil {
		return max(all/workers, 1)
	}
	return 0
}

// limit tells a worker how many processors to use. 0 changes nothing.
func (p *worker) limit(processors int) {
	_, _ = fmt.Fprintf(p.stdin, "%s%d\n", processorsMark, processors)
}

// liftsLimit reports whether the verdict on job i may be due to the limit. Then the workers get all
// processors, and this worker does the job again. The caller holds the lock.
func (p *worker) liftsLimit(i int, v *verdict) bool {
	w := p.of
	if w.processors == 0 || i != w.lead.index || v.Timeout || v.End.Hash == w.lead.end.Hash {
		return false
	}
	w.processors = 0
	for _, other := range w.all {
		if other.ready {
			other.limit(runtime.GOMAXPROCS(0))
		}
	}
	p.give(i)
	return true
}
