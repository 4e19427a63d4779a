module example.com/app

go 1.27.0

require (
	github.com/mattn/go-sqlite3 v1.14.58
	golang.org/x/crypto v0.62.0
)
