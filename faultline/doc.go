// Package faultline runs deterministic simulation tests inside go test. Most tests need only these ten names:
//
//   - [Test] runs an ordinary test under many schedules of its goroutines.
//   - [Run] tests a system of servers and clients.
//   - [Options] configures a test. The zero value is a good start.
//   - [World.Command] adds a server that runs a main package.
//   - [Command.Ready] makes clients and faults wait until that server is up.
//   - [World.GoClient] adds a client.
//   - [Client.Operations] counts the client's rounds, so that shrinking can drop them.
//   - [World.Faults] turns on faults.
//   - [World.Fail] reports a broken promise.
//   - [World.ReadBack] checks the system when the faults are over.
//
// For a service, begin with [github.com/hmdsefi/faultline/scenario], which supplies the clients and the checks.
//
// # A test
//
// This test runs an unmodified server under crashes, partitions and other faults:
//
//	func TestShop(t *testing.T) {
//		faultline.Run(t, faultline.Options{}, func(w *faultline.World) {
//			w.Command("shop", "../cmd/shop", "-listen=:80")
//			w.GoClient("alice", func(c *faultline.Client) {
//				client, redeemed := http.Client{Timeout: time.Second}, false
//				for range c.Operations() {
//					time.Sleep(time.Second)
//					resp, err := client.Post("http://shop/redeem/welcome", "", nil)
//					if err != nil {
//						continue
//					}
//					resp.Body.Close()
//					if resp.StatusCode == http.StatusOK && redeemed {
//						w.Fail("a coupon is redeemed once", "it was redeemed again")
//					}
//					redeemed = redeemed || resp.StatusCode == http.StatusOK
//				}
//			})
//			w.Faults(fault.Default())
//		})
//	}
//
// For each seed, [Run] builds the system on a simulated network, disks and clocks, and runs it in virtual
// time. Every random decision comes from the seed, so a failing seed fails in the same way each time.
//
// [World] has an index of its methods. The setup function must build the same system each time.
//
// # When a seed fails
//
// Run shrinks the failure within Options.ShrinkBudget. It removes faults, random decisions and client
// operations as long as the run fails with the same kind, check and message, ignoring numbers and quoted
// values. The output says what failed and what the failure needs. It has a command that replays the seed,
// and the path of an artifact directory with report.txt and timeline.html.
//
// The first seed and every failing seed run twice. If the runs differ, the failure shows the first record
// that differs. An event that never ends is reported with its stack after Options.Timeout.
//
// # Pinned failures
//
// A failure prints a command that saves its schedule in testdata/faultline/<test>/. Such pins run before
// the seeds, and so do the seeds in a file that ends in .seed. If a pin passes although some of its entries
// did not apply, Run also tries similar schedules. A pin that no longer fits the setup fails the test.
//
// # Environment
//
// FAULTLINE_BUDGET searches longer, FAULTLINE_SEED runs one seed, and FAULTLINE_SEEDS sets how many run.
// The file docs/reference/environment.md of the repository lists all variables.
//
// # Nodes as callbacks
//
// [World.Server] and [World.Client] add nodes that are written with faultline's own API. They are faster
// than ordinary programs and run on every system. They must not use the wall clock, unseeded generators,
// goroutines, channels, mutexes or the order of maps.
//
// # Single runs
//
// [Once] runs one seed and returns its outcome, [Record] also keeps its schedule, and [Replay] runs such a
// schedule. [Reproduce] runs a whole test with one schedule instead of its seeds.
//
// # Limits
//
// Ordinary programs run on Linux. On macOS and Windows, which are experimental, they run in a container.
// Tests that call Run must not be parallel, because crypto/rand is seeded for the whole process.
// The virtual time of a run is at most 100 years.
package faultline
