//go:build production

package main

func init() { mode = "production" }
