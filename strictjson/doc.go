// Package strictjson reads JSON files as a file format wants them read: nothing
// unknown, nothing missing, nothing twice, and errors that name the file, the
// line, the field and what to do about it.
//
// encoding/json lets pass what a format should not: repeated fields, missing
// ones, null for anything, other letter case; and its errors do not say where.
// So [Document.Decode] walks the text along the type first and leaves the
// decoding to encoding/json.
//
// Text may have CRLF at the ends of its lines, and a byte-order mark of UTF-8 or
// UTF-16, as editors and shells save it.
//
// # Limits
//
// A type is made of structs, slices, strings, booleans, integers, types that
// unmarshal text, and json.RawMessage for what is not looked into. Maps,
// floating-point numbers and embedded structs are not for it. The text is in
// memory as a whole, and its size is the caller's to bound. Lists and objects may be
// 10,000 deep in each other.
package strictjson
