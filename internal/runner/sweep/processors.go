package sweep

import (
	"fmt"
	"runtime"
	"strconv"
	"strings"
)

// A simulation uses one processor. With more, the Go runtime wakes threads for the garbage collector and
// for each run, and takes the processors of the other workers. So each worker limits GOMAXPROCS to its
// share. Callbacks could notice that, so one worker first tries the limit with the first seed.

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

// limitTrial stands among the jobs of a worker for the run that tries the limit.
const limitTrial = -2

// limitAfter is how many seeds must be left for that run to pay off.
const limitAfter = 20

// limit tells a worker how many processors to use. 0 changes nothing.
func (p *worker) limit(processors int) {
	_, _ = fmt.Fprintf(p.stdin, "%s%d\n", processorsMark, processors)
}

// considerLimit is called with each verdict. When the first seed is known to be the same in a worker,
// it tries the limit. When that changes nothing either, it limits all workers. The caller holds the lock.
func (p *worker) considerLimit(job int, v *verdict) {
	w := p.of
	if job != w.lead.repeat() && job != limitTrial || v.End.Hash != w.lead.end.Hash {
		return
	}
	all := runtime.GOMAXPROCS(0)
	share := max(all/len(w.all), 1)
	switch {
	case job == limitTrial:
		w.processors = share
		for _, other := range w.all {
			if other.ready {
				other.limit(share)
			}
		}
	case share < all && w.end-w.next >= limitAfter:
		p.limit(share)
		p.jobs = append(p.jobs, limitTrial)
		_, _ = fmt.Fprintln(p.stdin, w.run(job))
		p.limit(all)
	}
}
