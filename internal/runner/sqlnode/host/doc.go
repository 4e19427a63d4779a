// Package host prepares the real machine for a private database server. It compiles the library that
// is preloaded into the server, and has the part of that library that confines the server to its
// directory. It also keeps files in the user's cache, and makes temporary directories that do not
// outlive the test. It works on Linux only.
package host
