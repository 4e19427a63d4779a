package workload

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/hmdsefi/faultline/history"
	"github.com/hmdsefi/faultline/human"
)

// Set is a set that is empty at first, such as the keys of a store that begin with "member". Members consist of letters, digits and
// hyphens. Each is added once, and removed at most once.
//
// A listing need not be a snapshot. It must have each member that was there all the time, and none that was not there at any time.
type Set struct {
	// Add adds a member. Required.
	Add func(c Call, member string) error
	// List returns one page of the members, in any order. cursor is "" for the first page, and then what the previous page
	// has returned as next. next is "" for the last page. Ask for small pages, so that a listing has several. Required.
	List func(c Call, cursor string) (members []string, next string, err error)
	// Remove removes a member, and also succeeds if it is not there. It may be nil.
	Remove func(c Call, member string) error
	// AtLeastOnce lets a listing have a member more than once.
	AtLeastOnce bool

	source
}

var (
	addFunction    = function{name: "add", field: "Set.Add", isWrite: true, isRepeatable: true}
	listFunction   = function{name: "list", field: "Set.List"}
	removeFunction = function{name: "discard", field: "Set.Remove", isWrite: true, isRepeatable: true, isAnonymous: true}
)

const memberPrefix = "member"

func (s Set) addTo(c *cluster) error {
	if err := cmp.Or(s.mistake, required(addFunction, listFunction, s.Add != nil, s.List != nil)); err != nil {
		return err
	}
	return c.addObject(&set{Set: s, cluster: c}, fmt.Sprint(s.requests, s.Remove != nil), addFunction, removeFunction)
}

type set struct {
	Set
	cluster   *cluster
	adds      int      // that have ended
	present   []string // the confirmed members that no client has begun to remove
	pages     int      // of the latest listing
	readBacks int      // that have got their first page
	cursor    string   // the first one that has a short member in it
}

func (*set) name() string { return "Set" }

func (s *set) checks() []string { return levelChecks(s.cluster.opt.Level) }

func (s *set) judge(h hearing) verdict {
	if found := s.judgePaging(h.ops); found.err != nil {
		return found
	}
	return h.climb(s)
}

func (*set) isRead(op *history.Operation) bool { return op.Function == listFunction.name }

// pageRequest is the input of List. It also leads to the earlier pages of its listing.
type pageRequest struct {
	Cursor string `json:",omitempty"`

	whole    string             // the cursor, of which the history may have only the beginning
	number   int                // from 0
	previous *history.Operation // nil for the first page
}

func (p pageRequest) String() string {
	if p.number == 0 {
		return "page 1"
	}
	return fmt.Sprintf("page %d from %q", p.number+1, p.Cursor)
}

func (pageRequest) values() []string { return nil }

// page is the output of List.
type page struct {
	Members entries
	Next    string `json:",omitempty"`

	wholeNext string
}

func (p page) values() []string { return p.Members }

func (p page) String() string {
	if p.Next == "" {
		return p.Members.String()
	}
	return p.Members.String() + " and more"
}

// listing is a chain of pages.
type listing struct {
	last    *history.Operation
	members []string
	began   history.Point
}

// listingOf returns what the pages up to a successful page have had.
func listingOf(op *history.Operation) listing {
	pages := pagesUpTo(op)
	l := listing{last: op, began: pages[0].Invoke}
	for _, p := range pages {
		l.members = append(l.members, outputOf[page](p).Members...)
	}
	if op.Invoke == (history.Point{}) { // see [fromTheStart]
		l.began = op.Invoke
	}
	return l
}

// pagesUpTo returns the pages of a listing, from the first one to op. It returns nil unless op is a page.
func pagesUpTo(op *history.Operation) (pages []*history.Operation) {
	for ; op != nil && op.Function == listFunction.name; op = argumentsOf[pageRequest](op).previous {
		pages = append(pages, op)
	}
	slices.Reverse(pages)
	return pages
}

// distinct returns the members in sorted order, each of them once.
func (l listing) distinct() []string { return slices.Compact(slices.Sorted(slices.Values(l.members))) }

// pagesWith returns the pages that have a member.
func (l listing) pagesWith(member string) []*history.Operation {
	return slices.DeleteFunc(pagesUpTo(l.last), func(p *history.Operation) bool { return !slices.Contains(outputOf[page](p).Members, member) })
}

func isLastPage(op *history.Operation) bool {
	p, isPage := op.Output.(page)
	return isPage && p.Next == ""
}

// isEndless reports whether a listing has far more pages than the set has members. A page may be empty.
func (s *set) isEndless(op *history.Operation) bool {
	const emptyPages = 200
	return argumentsOf[pageRequest](op).number > 2*s.adds+emptyPages
}

// nextPage returns the request that follows a successful page, or nil.
func (s *set) nextPage(op *history.Operation) *pageRequest {
	if isLastPage(op) || s.isEndless(op) {
		return nil
	}
	got := outputOf[page](op)
	return &pageRequest{Cursor: got.Next, whole: got.wholeNext, number: argumentsOf[pageRequest](op).number + 1, previous: op}
}

func (s *set) page(request pageRequest) operation {
	return operation{object: s, function: listFunction, args: request, call: func(c Call) (any, error) {
		members, next, err := s.List(c, request.whole)
		got := page{Members: make(entries, len(members)), Next: briefCursor(next), wholeNext: next}
		for i, member := range members {
			got.Members[i] = brief(member)
		}
		return got, err
	}}
}

// briefCursor returns a cursor for the history. It may have a large member in it, in any encoding.
func briefCursor(cursor string) string {
	cursor, _ = withoutFiller(cursor)
	return human.Shorten(cursor, longestBody)
}

// list returns a page that the other pages follow.
func (s *set) list(request pageRequest) operation {
	op := s.page(request)
	op.then = func(done *history.Operation) *operation {
		if next := s.nextPage(done); next != nil {
			return new(s.list(*next))
		}
		return nil
	}
	return op
}

func (s *set) change(f function, do func(Call, string) error, member string) operation {
	op := operation{object: s, function: f, args: element(member), call: withoutOutput(func(c Call) error { return do(c, whole(member)) })}
	if s.pages <= cheapListing {
		op.readBack = new(s.readBack())
	}
	return op
}

// readBack returns the listing that follows a write. Many clients repeat it, also after the set has grown. Then most of them
// stop after the first page.
func (s *set) readBack() operation {
	op := s.list(pageRequest{})
	nextPage := op.then
	op.then = func(done *history.Operation) *operation {
		if s.readBacks++; s.readBacks%max(s.pages/cheapListing, 1) != 0 {
			return nil
		}
		return nextPage(done)
	}
	return op
}

func (s *set) add(id string) operation { return s.change(addFunction, s.Add, unique(memberPrefix, id)) }

func (s *set) remove(member, id string) operation {
	op := s.change(removeFunction, s.Remove, member)
	op.substitute = new(s.add(id))
	return op
}

// cheapListing is the number of pages above which clients list less often.
const cheapListing = 4

func (s *set) random(r *rand.Rand, id string) operation {
	if r.IntN(2*max(s.pages, cheapListing)) < cheapListing {
		return s.list(pageRequest{})
	}
	return s.write(r, id, false)
}

// write keeps the set small, if it can remove members.
func (s *set) write(r *rand.Rand, id string, _ bool) operation {
	const usualSize = 12
	if i := r.IntN(2 * usualSize); s.canDelete() && i < len(s.present) {
		return s.removePresent(i, id)
	}
	return s.add(id)
}

func (s *set) removePresent(i int, id string) operation {
	member := s.present[i]
	s.present = slices.Delete(s.present, i, i+1)
	return s.remove(member, id)
}

func (s *set) canDelete() bool { return s.Remove != nil }

// deletion removes the newest member. An empty set gets a member instead, because only members are removed.
func (s *set) deletion(_ *rand.Rand, id string) operation {
	if len(s.present) == 0 {
		return s.add(id)
	}
	return s.removePresent(len(s.present)-1, id)
}

func (s *set) writeLarge(id string) operation { return s.add(id) }

// shows also tries a large member as a cursor, because it may end a page in another run. A URL has less room than a body.
func (s *set) shows(r *rehearsal, write operation) (isShown bool) {
	if isShown = r.look(s) != nil; !isShown || s.cursor == "" {
		return isShown
	}
	cursor := anyMember.ReplaceAllLiteralString(s.cursor, whole(write.value()))
	r.retry(func() bool {
		isShown = r.callAny(0, s.page(pageRequest{Cursor: briefCursor(cursor), whole: cursor, number: 1})).err == nil
		return isShown
	})
	return isShown
}

func (s *set) learn(op *history.Operation) {
	if got := outputOf[page](op); s.cursor == "" && anyMember.MatchString(got.Next) {
		s.cursor = got.wholeNext
	}
	switch {
	case op.Function == addFunction.name:
		s.adds++
		if op.Status == history.OK {
			s.present = append(s.present, elementOf(op))
		}
	case op.Function == removeFunction.name && op.Status == history.Fail && !slices.Contains(s.present, elementOf(op)):
		s.present = append(s.present, elementOf(op))
	case isLastPage(op):
		s.pages = argumentsOf[pageRequest](op).number + 1
	}
}

func (s *set) rehearse(r *rehearsal) error {
	var want []string
	expectListing := func(after string) {
		r.expect(s.list(pageRequest{}), fmt.Sprintf("%q %s", want, after), func([]string) bool { return true })
		if r.mistake == nil {
			r.mistake = r.await(func(waited time.Duration) error { return s.compareListing(r, want, after, waited) })
		}
	}
	expectListing("at first")
	for _, adds := range []int{1, 2, 9} {
		for range adds {
			op := s.add(r.nextID())
			r.succeed(op)
			want = append(want, op.value())
		}
		expectListing("after they were added")
	}
	if s.Remove != nil {
		r.succeed(s.remove(want[0], r.nextID()))
		want = want[1:]
		expectListing("after another member was removed")
	}
	r.simulator(func() { s.present = nil })
	return r.mistake
}

// compareListing returns an error unless a listing has exactly some members.
func (s *set) compareListing(r *rehearsal, want []string, after string, waited time.Duration) error {
	op := s.list(pageRequest{})
	op.isRight = func([]string) bool { return true }
	got := r.callAny(0, op)
	if got.err != nil {
		return fmt.Errorf("%s fails after %v:\n%s", listFunction.field, waited, r.describe(got))
	}
	members := listingOf(got.Operation).distinct()
	if !isLastPage(got.Operation) || !slices.Equal(members, slices.Sorted(slices.Values(want))) {
		return fmt.Errorf("the pages of %s do not have %q %s, but %q; this is their last call after %v:\n%s",
			listFunction.field, want, after, members, waited, r.describe(got))
	}
	return nil
}

// parts reads each page by itself, so that a rate limit does not start the listing again.
func (s *set) parts() []part {
	return []part{{read: func(v *visit) (any, error) {
		var got result
		for request := new(pageRequest); request != nil; {
			if got = v.call(s.page(*request)); got.err != nil {
				return nil, got.err
			}
			v.client.simulator(func() { request = s.nextPage(got.Operation) })
		}
		return entries(listingOf(got.Operation).distinct()), nil
	}}}
}

func (s *set) finish(a *audit) verdict {
	var added operation
	found := a.insist(func(id string) operation {
		a.simulator(func() { added = s.add(id) })
		return added
	})
	if found.err != nil || s.Remove == nil {
		return found
	}
	a.simulator(func() { added = s.remove(added.value(), a.nextID()) })
	return a.insist(func(string) operation { return added })
}
