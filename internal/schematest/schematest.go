// Package schematest compares the JSON that tests write with its published schemas.
package schematest

import (
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"testing"
)

// Schema is the part of a JSON schema that is compared.
type Schema struct {
	// Properties are the fields, by name.
	Properties map[string]struct {
		Type  string
		Const any
		Enum  []string
	}
	// Required are the names of the fields that are always written.
	Required []string
}

var jsonTypes = map[reflect.Kind]string{
	reflect.Bool:   "boolean",
	reflect.String: "string",
	reflect.Int:    "integer", reflect.Int64: "integer",
	reflect.Uint64: "integer",
}

// Compare checks that a schema has exactly the fields of the given structs, with their types.
// If there is only one struct, the schema must require the fields that are always written.
// It skips the test outside of the repository, which has the schemas.
func Compare(t *testing.T, name string, structs ...any) Schema {
	t.Helper()
	_, self, _, _ := runtime.Caller(0)
	schemas := filepath.Join(self, "..", "..", "..", "docs", "reference", "schemas")
	if _, err := os.Stat(schemas); errors.Is(err, fs.ErrNotExist) {
		t.Skip("the schemas are part of the repository, not of this module")
	}
	data, err := os.ReadFile(filepath.Join(schemas, name+".schema.json"))
	if err != nil {
		t.Fatal(err)
	}
	var schema Schema
	if err := json.Unmarshal(data, &schema); err != nil {
		t.Fatal(err)
	}
	fields := 0
	for _, v := range structs {
		for i := range reflect.TypeOf(v).NumField() {
			field := reflect.TypeOf(v).Field(i)
			key, options, _ := strings.Cut(field.Tag.Get("json"), ",")
			fields++
			p, ok := schema.Properties[key]
			typ := jsonTypes[field.Type.Kind()]
			if !ok || p.Type != typ && p.Const == nil && p.Enum == nil {
				t.Errorf("%s: the schema has no %s called %s", name, typ, key)
			}
			if len(structs) == 1 && slices.Contains(schema.Required, key) != (options == "") {
				t.Errorf("%s: the schema requires %s: %v", name, key, options != "")
			}
		}
	}
	if fields != len(schema.Properties) {
		t.Errorf("%s: the schema has %d properties, the code writes %d", name, len(schema.Properties), fields)
	}
	return schema
}
