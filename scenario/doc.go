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
// faults. A pass means that each of those runs has kept three rules:
//
//  1. Some serial run explains all that the client saw: the responses, the state on every replica,
//     and the state after a restart. A failed step is optional in that run. This is
//     linearizability, with the service as its own model, as in Line-Up.
//  2. Everything ends, and the service recovers without help.
//  3. What a request has taken comes back.
//
// Correct services bend these rules in known ways, such as with a cache that expires. A pass names
// each tolerance that it has needed. It also lists the fields that vary between serial runs, and
// the steps that no read can see.
//
// Steps and reads are requests of [Scenario.HTTP], or Go functions such as calls of a gRPC client.
// Both get the same verdict. A [Stream] adds a subscriber, whose events count as a read.
// docs/scenarios.md is the guide.
package scenario
