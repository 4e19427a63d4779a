module github.com/hmdsefi/faultline/shrink

go 1.27.0
