// Command command needs the tag sqlite_fts5.
package main

import . "example.com/app"

func main() { Must(Open("/app.db").Exec("CREATE VIRTUAL TABLE f USING fts5(text)")) }
