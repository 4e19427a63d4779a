package planted

import (
	"fmt"
	"net/http"
	"os"
	"sync"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/scenario"
)

func every(period time.Duration, job func()) {
	go func() {
		for range time.Tick(period) {
			job()
		}
	}()
}

// compact rewrites the data. With the bug it reads that data without the lock.
func (a *app) compact() {
	n := load[int]()
	a.locked(func() {
		if !a.hasBug {
			n = load[int]()
		}
		save(n)
	})
}

func compactor(period time.Duration) service {
	return service{
		steps: postAndGet,
		routes: func(a *app) {
			a.change("POST /", func() { save(load[int]() + 1) })
			a.show("GET /", func() any { return load[int]() })
			every(period, a.compact)
		},
		bug: `POST / and the job of every in jobs_test.go at once leave ` +
			`(?s:.*)job +(reads|does not find) data \[stale after the change by POST\]`,
		fixed: `1 job beside a step`,
	}
}

func TestStepOvertakesADailyJob(t *testing.T)    { compactor(24 * time.Hour).check(t) }
func TestStepOvertakesAFrequentJob(t *testing.T) { compactor(time.Second).check(t) }

// The job has nothing to do until the order is ten minutes old.
func TestJobCancelsAnOrderWhileItIsPaid(t *testing.T) {
	service{
		steps: func(_ *scenario.Scenario, api *scenario.API) {
			api.Step("PUT /order", "")
			api.Step("PUT /payment", "")
			api.Read("GET /")
		},
		routes: func(a *app) {
			var ordered time.Time
			var isPaid, isCanceled bool
			a.change("PUT /order", func() { ordered = time.Now() })
			a.HandleFunc("PUT /payment", func(w http.ResponseWriter, _ *http.Request) {
				var isLate bool
				a.locked(func() { isLate = isCanceled })
				a.locked(func() {
					if isLate || isCanceled && !a.hasBug {
						w.WriteHeader(http.StatusConflict)
						return
					}
					isPaid = true
				})
			})
			a.show("GET /", func() any { return object{"open": !ordered.IsZero() && !isCanceled, "paid": isPaid} })
			every(time.Minute, func() {
				a.locked(func() {
					isCanceled = isCanceled || !isPaid && !ordered.IsZero() && time.Since(ordered) > 10*time.Minute
				})
			})
		},
		bug: `PUT /payment and the job of every in jobs_test.go at once`,
	}.check(t)
}

func TestCleanerPanicsOnOldData(t *testing.T) {
	service{
		steps: postAndGet,
		routes: func(a *app) {
			var posted time.Time
			a.change("POST /", func() { posted = time.Now() })
			a.show("GET /", func() any { return !posted.IsZero() })
			every(time.Hour, func() {
				a.locked(func() {
					if a.hasBug && !posted.IsZero() && time.Since(posted) > 7*24*time.Hour {
						panic("there is no archive")
					}
				})
			})
		},
		bug: `there is no archive`,
	}.check(t)
}

// No request needs the job's lock. The rate limiter beside it waits on purpose.
func TestWeeklyJobHangs(t *testing.T) {
	service{
		steps: postAndGet,
		routes: func(a *app) {
			raise, tokens := a.count(), make(chan struct{}, 1)
			a.HandleFunc("POST /", func(http.ResponseWriter, *http.Request) {
				<-tokens
				raise()
			})
			every(time.Second, func() { tokens <- struct{}{} })
			var archive sync.Mutex
			every(7*24*time.Hour, func() {
				save("archive")
				archive.Lock()
				defer archive.Unlock()
				if a.hasBug {
					archive.Lock()
				}
			})
		},
		bug: `a job hangs, without any fault\s+it waits at jobs_test.go:\d+ for a lock`,
	}.check(t)
}

func TestPollerHidesADailyJob(t *testing.T) {
	service{
		steps: postAndGet,
		routes: func(a *app) {
			raise := a.count()
			a.HandleFunc("POST /", func(http.ResponseWriter, *http.Request) { raise() })
			every(50*time.Millisecond, func() {})
			every(24*time.Hour, func() {})
		},
		fixed: `never idle; slow down its polling in the test.*did not race with the steps.*the timer of 24h0m0s at jobs_test.go`,
	}.check(t)
}

func TestJobSetsItsNextTimerElsewhere(t *testing.T) {
	service{
		steps: postAndGet,
		routes: func(a *app) {
			a.change("POST /", func() { save(load[int]() + 1) })
			a.show("GET /", func() any { return load[int]() })
			go func() {
				time.Sleep(time.Minute)
				for {
					a.compact()
					time.Sleep(time.Hour)
				}
			}()
		},
		bug: `POST / and the job of .* at once leave `,
	}.check(t)
}

// besideReport is [compactor] with a second job, which is harmless. The rarer job never runs alone.
func besideReport(compactEvery, reportEvery time.Duration, bug string) service {
	return service{
		steps: postAndGet,
		routes: func(a *app) {
			compactor(compactEvery).routes(a)
			go a.report(reportEvery)
		},
		bug: bug,
	}
}

func (a *app) report(period time.Duration) {
	for range time.Tick(period) {
		a.locked(func() { load[int]() })
	}
}

func TestHarmlessJobIsNoSecondFinding(t *testing.T) {
	const oneFinding = `finding 1, .* the job of every (?s:.*)also: .* the job of report (?s:.*): 1 finding in`
	s := besideReport(time.Minute, time.Hour, oneFinding)
	s.needsWholeSearch = true
	s.check(t)
}

func TestFindingNamesJobsThatRunTogether(t *testing.T) {
	besideReport(time.Hour, time.Minute, `the job of report in jobs_test.go has run at the same time`).check(t)
}

// The first step's job has not run yet when a read races with the second step.
func TestReadSeesTheQueueOfAnEarlierStep(t *testing.T) {
	service{
		steps: func(_ *scenario.Scenario, api *scenario.API) {
			api.Step("PUT /a", "")
			api.Step("PUT /b", "")
			api.Read("GET /")
		},
		routes: func(a *app) {
			var queue []string
			exports := map[string]string{}
			for _, name := range []string{"a", "b"} {
				a.change("PUT /"+name, func() {
					if exports[name] == "" {
						queue, exports[name] = append(queue, name), "queued"
					}
				})
			}
			a.show("GET /", func() any { return exports })
			every(20*time.Second, func() {
				a.locked(func() {
					if len(queue) > 0 {
						exports[queue[0]], queue = "done", queue[1:]
					}
				})
			})
		},
		fixed: `tried: .*, 2 reads beside steps`,
	}.check(t)
}

// Nothing locks, so the job is held up between its calls. The story must begin before that hold.
func TestStoryHasTheReadOfAHeldJob(t *testing.T) {
	service{
		steps: postAndGet,
		routes: func(a *app) {
			a.change("POST /", func() { save(1) })
			a.show("GET /", func() any { return load[int]() })
			every(time.Hour, func() {
				if !a.hasBug {
					a.Lock()
					defer a.Unlock()
				}
				must(os.WriteFile("data", fmt.Append(nil, load[int]()), 0o600))
			})
		},
		bug: `job +does not find data \[stale after the change by POST\](?s:.*)job +is held up`,
	}.check(t)
}
