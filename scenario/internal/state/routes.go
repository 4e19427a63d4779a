package state

// Routes is a value that has a list for each path of a fake. Each list is masked by itself, but
// the names of its fields leave out the path. The key "" has the requests to all other paths.
type Routes map[string]any

// List returns the name of the field's read. For a route of a fake, the path follows that name.
func (f Field) List() string {
	if steps := f.path.steps(); len(steps) > 0 && steps[0].kind == toRoute {
		return f.Read + steps[0].key
	}
	return f.Read
}

// Add appends an item to the list of a path.
func (r Routes) Add(path string, item any) { r[path] = append(itemsOf(r[path]), item) }

// SameOutline reports whether two texts differ at most in their numbers.
func SameOutline(a, b string) bool { return outlineOf(a) == outlineOf(b) }
