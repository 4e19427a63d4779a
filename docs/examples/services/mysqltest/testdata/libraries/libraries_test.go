// Package libraries runs common libraries on services/mysql. It is a module of its own, so that their
// requirements stay out of the workspace.
package libraries

import (
	"context"
	"database/sql"
	"errors"
	"testing"
	"testing/fstest"

	"github.com/golang-migrate/migrate/v4"
	_ "github.com/golang-migrate/migrate/v4/database/mysql"
	"github.com/golang-migrate/migrate/v4/source/iofs"
	"github.com/pressly/goose/v3"
	gormmysql "gorm.io/driver/mysql"
	"gorm.io/gorm"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/services/mysql"
)

const script = "CREATE TABLE users (name TEXT);\nINSERT INTO users VALUES ('ann');\n"

func withGolangMigrate(_ context.Context, dsn string) error {
	source, err := iofs.New(fstest.MapFS{"1_users.up.sql": {Data: []byte(script)}}, ".")
	if err != nil {
		return err
	}
	m, err := migrate.NewWithSourceInstance("iofs", source, "mysql://"+dsn)
	if err != nil {
		return err
	}
	return m.Up()
}

func withGoose(ctx context.Context, dsn string) error {
	db, err := sql.Open("mysql", dsn)
	if err != nil {
		return err
	}
	files := fstest.MapFS{"1_users.sql": {Data: []byte("-- +goose Up\n" + script)}}
	provider, err := goose.NewProvider(goose.DialectMySQL, db, files)
	if err == nil {
		_, err = provider.Up(ctx)
	}
	return err
}

func withGORM(_ context.Context, dsn string) error {
	type User struct {
		ID   uint
		Name string `gorm:"size:20;uniqueIndex"`
	}
	db, err := gorm.Open(gormmysql.Open(dsn))
	if err != nil {
		return err
	}
	// The second migration compares the table with the model.
	return errors.Join(db.AutoMigrate(&User{}), db.AutoMigrate(&User{}), db.Create(&User{Name: "ann"}).Error, db.First(&User{}).Error)
}

// Each library migrates one database as Options.Migrate, and another database within the simulation.
func TestLibraries(t *testing.T) {
	faultline.ContinueSimulated(t)
	libraries := map[string]func(context.Context, string) error{"golang-migrate": withGolangMigrate, "goose": withGoose, "GORM": withGORM}
	for name, apply := range libraries {
		t.Run(name, func(t *testing.T) {
			faultline.Run(t, faultline.Options{Seeds: 3}, func(w *faultline.World) {
				const lacksUser = "SELECT COUNT(*) FROM users HAVING COUNT(*) <> 1"
				mysql.Add(w, "before", mysql.Options{Migrate: apply}).ExpectNoRows("Migrate has added the user", lacksUser)
				mysql.Add(w, "db", mysql.Options{}).ExpectNoRows("the client has added the user", lacksUser)
				w.GoClient("client", func(*faultline.Client) {
					if err := apply(context.Background(), "app:secret@tcp(db:3306)/app?parseTime=true"); err != nil {
						panic(err)
					}
				})
			})
		})
	}
}
