// Package artifact defines the files that a failing seed leaves behind, and
// reads and writes them.
//
// An artifact is a directory, <root>/<package>/<test>/<seed>, with names made
// safe by [SafeName]. For a replayed schedule, part of the schedule's hash
// follows the seed. The directory holds these files:
//
//	report.json        what happened, for programs; lists the other files
//	report.txt         the same for people; begins with what failed and what happened
//	trace.jsonl        every record of the run, one a line
//	schedule.json      the faults, and the random choices that mattered
//	schedule.min.json  a smaller schedule with the same failure
//	*.min.json[l]      report, trace and history of its run
//	history.jsonl      what the clients did and saw
//	shrink.jsonl       what shrinking has learned so far, for faultline's own use
//	timeline.html      the run to look at in a browser, in one file
//	timeline.txt       the run, event by event
//	causes.mmd, spacetime.svg, plots.svg, perfetto.json, and files that a check adds
//
// Package fault defines the format of schedule.json, and package history
// defines history.jsonl. This package defines the other formats, at version
// [Version]. All of them have a JSON Schema in the docs of faultline.
//
// # Writing
//
// A [Writer] writes to a hidden sibling directory, and renames it at [Writer.Commit]: readers see all of it or
// nothing. An error leaves nothing behind, and what was there before stays. A later artifact of the same run
// replaces the earlier artifact, except as [ErrKept] says. A view that cannot be written is left out; see
// [Writer.View]. The next program that writes, reads or lists cleans up after a killed writer; see [Recover].
// Symbolic links below the root, and directories that are no artifact of the same run, are refused.
//
// # Reading
//
// [Read] trusts nothing. Unknown, repeated and missing fields, wrong types and
// newer versions are errors that name the file, the line, the field and what
// to do; so are missing files and files with fewer lines than report.json
// says. Only regular files inside the directory are read. Sizes are bounded by
// [MaxReport], [MaxLine], [MaxTrace], [MaxFiles], [MaxFile] and the limits of
// packages fault and history.
//
// # The trace
//
// The first line is a header with format and version. Each further line is one
// record, its time in nanoseconds:
//
//	{"index":7,"time":1500000,"event":4,"cause":2,"node":"n1","boot":1,"kind":"net/send","attrs":{"to":"n2","wait":{"ns":1000}}}
//
// Attributes are text, integers or booleans; durations are {"ns":…} and digests {"hash":"…"} with 16 hexadecimal
// digits. If a record repeats a key, the second is written as key#2. The fields goroutine (a number) and sched
// (16 hexadecimal digits) are reserved for later versions of faultline; readers of version 1 accept and ignore
// them.
//
// # Limits
//
// Files are not synced to the disk: an artifact is safe from a crash of the
// program, not of the machine. Of two programs that commit the artifact of one
// run at the same instant, the last stays. Text that is not UTF-8 comes back with U+FFFD in place of the bad bytes.
package artifact
