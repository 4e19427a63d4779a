module example.com/paced

go 1.26.0

require example.com/clock v1.0.0
