module github.com/hmdsefi/faultline/kernel

go 1.27.0
