package planted

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/scenario"
)

// serveTodos has one route for queries and mutations, and reports errors with status 200, as GraphQL does.
// If another mutation has overtaken a mutation, the fixed form reports a conflict, and the bug overwrites the list.
func serveTodos(a *app) {
	todos := []object{}
	a.HandleFunc("POST /graphql", func(w http.ResponseWriter, r *http.Request) {
		var request struct{ Query string }
		must(json.NewDecoder(r.Body).Decode(&request))
		var seen []object
		a.locked(func() { seen = slices.Clone(todos) })
		if !strings.HasPrefix(request.Query, "mutation") {
			_ = json.NewEncoder(w).Encode(object{"data": object{"todos": seen}})
			return
		}

		a.Lock()
		defer a.Unlock()
		if len(todos) != len(seen) && !a.hasBug {
			_ = json.NewEncoder(w).Encode(object{"data": nil, "errors": []object{{"message": "conflict"}}})
			return
		}
		id := fmt.Sprint(len(seen) + 1)
		todos = slices.Concat(seen, []object{{"id": id, "text": "tea"}})
		_ = json.NewEncoder(w).Encode(object{"data": object{"addTodo": object{"id": id}}})
	})
}

// This is the guide's recipe for GraphQL.
func TestGraphQLMutationIsLost(t *testing.T) {
	service{
		routes: serveTodos,
		steps: func(_ *scenario.Scenario, api *scenario.API) {
			api.Step("POST /graphql", `{"query": "mutation { addTodo(text: \"tea\") { id } }"}`).Save("todo", "data.addTodo.id")
			api.Query("POST /graphql", `{"query": "{ todos { id text } }"}`)
		},
		bug:   `two POST /graphql at once leave an item missing`,
		fixed: `note: two POST /graphql at once can get .* without "data.addTodo.id", and the state is right`,
	}.check(t)
}
