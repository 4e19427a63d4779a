package main

import (
	"fmt"
	"strings"
)

func encode(orders []string) string { return "format 1\n" + strings.Join(orders, "\n") }

func decode(text string) ([]string, error) {
	header, body, _ := strings.Cut(text, "\n")
	if header != "format 1" {
		return nil, fmt.Errorf("the orders are in the unknown %s", header)
	}
	return strings.Fields(body), nil
}
