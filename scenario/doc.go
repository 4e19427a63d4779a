// Package scenario finds the bugs of a service without a written check. You list what a client does, once and in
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
// A step changes something, and a read shows the state. The search makes many runs with races and
// faults. Three rules judge each run, and docs/passes.md explains them:
//
//  1. Some serial run explains what the client saw.
//  2. Everything ends, and the service recovers without help.
//  3. Requests leak no resources.
//
// Correct services bend these rules in known ways, such as with a cache that expires. With
// go test -v, a pass names each tolerance that it has needed. It also lists the fields that vary
// between serial runs, and the steps that no read can see. docs/passes.md has the limits of a pass.
//
// Steps and reads are requests of [Scenario.HTTP], or Go functions such as calls of a gRPC client.
// Both get the same verdict. A [Stream] adds a subscriber, whose events count as a read.
// docs/scenarios.md is the guide.
package scenario
