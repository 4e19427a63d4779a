// Package shrinktable measures how many seeds it takes to find planted bugs, and how
// small their failures become. It shrinks a failing seed of each bug, and holds what is
// left against the shortest script of faults that a model wrote for the bug. The rows of
// its [Table] stay in a Markdown page.
//
// It serves the examples and harnesses of this repository, and may change in any release. Use [faultline.Shrink] to
// shrink a schedule in a test of your own.
package shrinktable
