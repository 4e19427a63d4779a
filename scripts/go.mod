module github.com/hmdsefi/faultline/scripts

go 1.27.0

require (
	github.com/evanw/esbuild v0.28.2
	golang.org/x/mod v0.44.0
	golang.org/x/tools v0.54.0
)

require golang.org/x/sys v0.51.0 // indirect
