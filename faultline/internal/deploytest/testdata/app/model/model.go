// Package model changes with each release: the test replaces the number 1001.
package model

import (
	_ "embed"
	"fmt"
)

//go:embed release.txt
var Embedded string

// Label is set with -X.
var Label = "none"

// Key has other hash and equality functions in each release.
type Key struct {
	Pad  [1001]byte
	Name string
}

// Item has another field and another pointer map in each release.
type Item struct {
	Field1001 [1001 % 10]*int
	Name      string
}

func (i Item) String() string { return fmt.Sprint(i.Name, " of 1001") }

// Only1001 changes the method set.
func (Item) Only1001() {}

// Table is static data.
var Table = []*Item{{Name: "static 1001"}}

// Inits has the initializations that have run.
var Inits []int

func init() { Inits = append(Inits, 1001) }
