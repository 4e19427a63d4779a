// Package shrink minimizes a list of choices that leads to a failure. It finds which choices
// matter, and how strong each must be.
//
// [Minimize] is given the list and a test that says whether a smaller list
// still fails in the same way. It works in passes, from what gains most to
// what gains least:
//
//  1. weaker variants of the settings that the whole list shares;
//  2. whole groups of items, such as all faults of one kind;
//  3. halves, quarters, eighths and so on of what is left: delta debugging
//     (Zeller, Hildebrandt: Simplifying and Isolating Failure-Inducing Input,
//     IEEE TSE 28(2), 2002);
//  4. items one by one, until none can be taken away alone; of a list of up to
//     16 items also two at once;
//  5. halves, quarters and so on down to single items, while adjusting the remaining items; see
//     [Problem.Follow];
//  6. one item in the place of two, again in a list of up to 16;
//  7. weaker variants of each item that is left.
//
// Passes 3 to 7 are repeated as long as they gain something. The result is
// then 1-minimal: without any one item, and with any one item weaker, the
// failure is gone. For slow tests, [Problem.Quick] leaves out passes 1 and 5
// to 7, and pairs. A test that fails in another way is a finding of its own
// and is kept apart, see [Result.Others].
//
// The same problem gives the same result, in the same number of tests. A test of a list that was
// tested before is answered from memory. When [Problem.Continue] says stop, the best list so far is
// the result. A search that is given an earlier search's memory resumes where that search stopped.
// With [Problem.TestAll] several tests run at once, speculatively.
//
// # Limits
//
// The result is a local minimum: another, smaller list may fail too. The test
// must give one answer for one list; [Minimize] tests the result once more at
// the end and says in [Result.Flaky] when the answer has changed.
package shrink
