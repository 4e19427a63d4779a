//go:build production

package main

func init() { production = true }
