module github.com/hmdsefi/faultline/human

go 1.27.0
