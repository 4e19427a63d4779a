module example.com/paced

go 1.27.0

require example.com/clock v1.0.0
