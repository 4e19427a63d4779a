module example.com/accepted

go 1.27.0
