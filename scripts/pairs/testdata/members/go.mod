module example.com/members

go 1.27.0

require github.com/lib/pq v1.12.3
