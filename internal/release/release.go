// Package release has the version that all modules share.
package release

// Version is the source of the version. scripts/release changes it, and copies it to faultline.Version,
// go.work, the go.mod files and the docs. Test binaries carry no list of their dependencies, so it is a constant.
const Version = "v0.1.0"

// CopyDir is where faultline init puts a library that is not released, below the root of the user's module.
const CopyDir = "third_party/faultline"
