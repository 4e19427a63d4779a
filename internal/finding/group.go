package finding

// Group sorts items by their causes, and keeps their order. The first item that has no group yet begins one. The group
// takes in each free item that one of its members explains.
func Group[T any](items []T, explains func(member, other T) bool) [][]T {
	var groups [][]T
	groupOf := map[int]int{}
	var join func(i int)
	join = func(i int) {
		groupOf[i] = len(groups) - 1
		for j, other := range items {
			if _, isTaken := groupOf[j]; !isTaken && explains(items[i], other) {
				join(j)
			}
		}
	}
	for i, item := range items {
		if _, isTaken := groupOf[i]; !isTaken {
			groups = append(groups, nil)
			join(i)
		}
		groups[groupOf[i]] = append(groups[groupOf[i]], item)
	}
	return groups
}
