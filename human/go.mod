module github.com/hmdsefi/faultline/human

go 1.26.0
