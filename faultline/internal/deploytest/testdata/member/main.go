// Command member prints its arguments, one each second, and then waits. A "|" stands for a line break.
package main

import (
	"fmt"
	"os"
	"strings"
	"time"
)

func main() {
	for _, text := range os.Args[1:] {
		time.Sleep(time.Second)
		fmt.Print(strings.ReplaceAll(text, "|", "\n"))
	}
	time.Sleep(time.Hour)
}
