module example.com/accepted

go 1.26.0
