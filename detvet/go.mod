module github.com/hmdsefi/faultline/detvet

go 1.27.0

require (
	github.com/golangci/plugin-module-register v0.1.2
	golang.org/x/tools v0.54.0
)

require (
	golang.org/x/mod v0.44.0 // indirect
	golang.org/x/sync v0.25.0 // indirect
)
