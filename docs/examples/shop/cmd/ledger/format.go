package main

import (
	"encoding/json"
	"fmt"
	"strings"

	"github.com/hmdsefi/faultline/docs/examples/shop/internal/planted"
)

// A new format takes two releases. This release learns to read format 2. Only the next release may
// write it, because then no rollback leads to a release that cannot read it.

func encode(orders []string) string {
	if planted.NewFormat.On() {
		text, _ := json.Marshal(orders) // strings always have an encoding
		return "format 2\n" + string(text)
	}
	return "format 1\n" + strings.Join(orders, "\n")
}

func decode(text string) (orders []string, err error) {
	header, body, _ := strings.Cut(text, "\n")
	switch header {
	case "format 1":
		return strings.Fields(body), nil
	case "format 2":
		err = json.Unmarshal([]byte(body), &orders)
		return orders, err
	}
	return nil, fmt.Errorf("the orders are in the unknown %s", header)
}
