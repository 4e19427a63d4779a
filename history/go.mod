module github.com/hmdsefi/faultline/history

go 1.27.0

require github.com/hmdsefi/faultline/strictjson v0.1.0
