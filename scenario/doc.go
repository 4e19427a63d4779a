// Package scenario finds the bugs of a service without a written check. You list what a customer does, once and in
// order, and how the result can be seen:
//
//	scenario.Run(t, faultline.Options{}, func(w *faultline.World, s *scenario.Scenario) {
//		w.Command("app", ".").Ready(faultline.Listens(8080))
//		api := s.HTTP("http://app:8080")
//		api.Step("POST /feeds", `{"url": "http://blog/feed"}`).Save("feed", "id")
//		api.Step("PUT /feeds/{{feed}}", `{"title": "News"}`)
//		api.Read("GET /feeds")
//	})
//
// A step changes something, and a read shows the state. The service is its own specification: runs without faults,
// one step at a time, are the reference. All other runs must keep these promises.
//
//   - Kept. After a fault, and after a restart, every step that has succeeded still has its effect, once.
//   - Whole. A step that has failed has happened entirely or not at all, or a retry repairs it. If it has not
//     happened, the customer can repeat it and finish the scenario.
//   - Serial. Two steps at once end like one of their two orders. So do a step and a periodic job.
//   - Isolated. A read during a step sees the state before that step or after it, or a known stage.
//   - Fresh. A read shows a step even if the read was also sent before it, at least when its cache has expired.
//   - Answered. Every request gets an answer, unless a fault strikes it. That also holds for the reference runs.
//   - Released. A request that is repeated, refused or abandoned releases its connections.
//   - Upgraded. With [Scenario.UpgradeFrom], the working tree starts on the data of an old release, and keeps it.
//
// A refusal that leaves the state right is a note, and no failure. Fields that differ between reference runs, such as
// generated IDs, are not compared. A pass lists them, and names the steps that no read can see.
//
// [Scenario.HTTP] is a thin layer over [Scenario.Step] and [Scenario.Read], which take any Go function.
// docs/scenarios.md is the guide.
package scenario
