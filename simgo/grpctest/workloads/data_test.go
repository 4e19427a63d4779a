package workloads

import (
	"slices"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/hmdsefi/faultline/workload"
)

// request is the message of every call. Do names the operation.
type request struct {
	Do, Key, Value, Old string
	ID                  string // of a write that must take effect once
	From                int64
	Steps               []workload.Step
}

type response struct {
	Text   string
	Number int64
	List   []string
	Steps  []workload.Step

	Changes []workload.Change `json:",omitempty"`
}

// refusal returns the status that promises that a request has had no effect.
func refusal(why string) error { return status.Error(codes.FailedPrecondition, why) }

// data has something for each workload.
type data struct {
	texts        map[string]string // of keys and of transactions
	count, token int64
	log, queue   []string
	holder       string
	set          []string          // sorted
	changes      []workload.Change // the first has the position 1
}

func newData() *data { return &data{texts: map[string]string{}} }

const pageSize = 5

func (d *data) apply(r request) (out response, err error) {
	at, isInSet := slices.BinarySearch(d.set, r.Value)
	switch r.Do {
	case "put":
		d.texts[r.Key] = r.Value
	case "get":
		out.Text = d.texts[r.Key]
	case "delete":
		delete(d.texts, r.Key)
	case "swap":
		if d.texts[r.Key] == r.Old {
			d.texts[r.Key], out.Number = r.Value, 1
		}
	case "increment":
		d.count++
	case "count":
		out.Number = d.count
	case "append":
		d.log = append(d.log, r.Value)
	case "read":
		out.List = slices.Clone(d.log)
	case "enqueue":
		d.queue = append(d.queue, r.Value)
	case "dequeue":
		if len(d.queue) > 0 {
			out.Text, d.queue = d.queue[0], d.queue[1:]
		}
	case "acquire":
		if d.holder != "" {
			return out, refusal("the lock is held")
		}
		d.token++
		d.holder, out.Number = r.Value, d.token
	case "release":
		if d.holder == r.Value {
			d.holder = ""
		}
	case "insert":
		if !isInSet {
			d.set = slices.Insert(d.set, at, r.Value)
		}
	case "discard":
		if isInSet {
			d.set = slices.Delete(d.set, at, at+1)
		}
	case "list":
		out.List, out.Text = d.page(at)
	case "publish":
		out.Number = int64(len(d.changes) + 1)
		d.changes = append(d.changes, workload.Change{Position: out.Number, Key: r.Key, Value: r.Value})
	case "poll":
		out.Changes = slices.Clone(d.changes[min(int(r.From-1), len(d.changes)):])
	case "transact":
		out.Steps = d.transact(r.Steps)
	}
	return out, nil
}

// page returns some members of the set, and the member with which the next page begins.
func (d *data) page(first int) (members []string, next string) {
	rest := d.set[first:]
	if len(rest) <= pageSize {
		return slices.Clone(rest), ""
	}
	return slices.Clone(rest[:pageSize]), rest[pageSize]
}

func (d *data) transact(steps []workload.Step) []workload.Step {
	for i, step := range steps {
		if step.Do == workload.Append {
			d.texts[step.Key] += step.Value
		} else {
			steps[i].Value = d.texts[step.Key]
		}
	}
	return steps
}
