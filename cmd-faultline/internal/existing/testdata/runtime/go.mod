module example.com/runtime

go 1.27.0
