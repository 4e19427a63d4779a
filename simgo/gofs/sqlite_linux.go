//go:build amd64 || arm64

package gofs

import _ "github.com/hmdsefi/faultline/simgo/internal/sqlite" // the linker connects the C driver of SQLite to it
