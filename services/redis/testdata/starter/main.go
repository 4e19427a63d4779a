// Command starter sends its argument to Redis when it starts. It listens on port 1 in its first start, and later on port 2.
package main

import (
	"fmt"
	"net"
	"os"
	"time"
)

func main() {
	time.Sleep(100 * time.Millisecond)
	conn, err := net.Dial("tcp", "cache:6379")
	if err != nil {
		panic(err)
	}
	fmt.Fprint(conn, os.Args[1])
	address := ":1"
	if os.Mkdir("/started", 0o700) != nil {
		address = ":2"
	}
	if _, err := net.Listen("tcp", address); err != nil {
		panic(err)
	}
	select {}
}
