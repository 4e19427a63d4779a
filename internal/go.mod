module github.com/hmdsefi/faultline/internal

go 1.27.0

require (
	github.com/hmdsefi/faultline/human v0.1.0
	github.com/hmdsefi/faultline/kernel v0.1.0
	github.com/hmdsefi/faultline/strictjson v0.1.0
)
