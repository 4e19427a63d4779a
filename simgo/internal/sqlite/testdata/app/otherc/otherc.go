// Package otherc has C code that is not SQLite.
package otherc

// #include <sys/stat.h>
// static void make(void) { mkdir("made-by-c", 0700); }
import "C"

func MakeDirectory() { C.make() }
