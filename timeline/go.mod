module github.com/hmdsefi/faultline/timeline

go 1.27.0

require (
	github.com/hmdsefi/faultline/artifact v0.1.0
	github.com/hmdsefi/faultline/fault v0.1.0
	github.com/hmdsefi/faultline/history v0.1.0
	github.com/hmdsefi/faultline/human v0.1.0
	github.com/hmdsefi/faultline/kernel v0.1.0
	github.com/hmdsefi/gograph v0.7.0
)

require (
	github.com/hmdsefi/faultline/simdisk v0.1.0 // indirect
	github.com/hmdsefi/faultline/simnet v0.1.0 // indirect
	github.com/hmdsefi/faultline/strictjson v0.1.0 // indirect
)
