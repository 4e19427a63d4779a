package deposits

import (
	"database/sql"
	"errors"
	"testing"

	_ "github.com/lib/pq"
)

func deposit(db *sql.DB, amount int) error {
	var balance int
	if err := db.QueryRow("SELECT balance FROM accounts WHERE id = 1").Scan(&balance); err != nil {
		return err
	}
	_, err := db.Exec("UPDATE accounts SET balance = $1 WHERE id = 1", balance+amount)
	return err
}

func TestDeposits(t *testing.T) {
	db, err := sql.Open("postgres", "postgres://app@localhost/bank?sslmode=disable")
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	done := make(chan error)
	go func() { done <- deposit(db, 10) }()
	go func() { done <- deposit(db, 20) }()
	if err := errors.Join(<-done, <-done); err != nil {
		t.Fatal(err)
	}
	var balance int
	err = db.QueryRow("SELECT balance FROM accounts WHERE id = 1").Scan(&balance)
	if err != nil || balance != 80 {
		t.Errorf("the balance is %d (%v), want 80", balance, err)
	}
}
