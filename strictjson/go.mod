module github.com/hmdsefi/faultline/strictjson

go 1.27.0
