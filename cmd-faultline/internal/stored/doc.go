// Package stored has only a test. It opens files of each format, as earlier commits have written them.
//
// Each sample in testdata is named after the commit that has written it. Paths of the machine are replaced, views are
// left out, and a large file is compressed, with .gz after its name.
package stored
