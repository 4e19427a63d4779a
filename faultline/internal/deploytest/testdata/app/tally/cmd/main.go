// Command cmd runs package tally. Its arguments are a role and how long to rest.
package main

import (
	"os"
	"time"

	"app/tally"
)

var rest time.Duration

func init() { rest, _ = time.ParseDuration(os.Args[2]) }

func main() { tally.Main(os.Args[1], rest) }
