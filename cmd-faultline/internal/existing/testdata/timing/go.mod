module example.com/timing

go 1.27.0
