package sweep

import (
	"cmp"
	"context"
	"fmt"
	"strings"
)

// A search of a cluster has no end, so a test makes it in batches of a few dozen runs. Each batch belongs to one seed of
// the test's list, and that seed counts only after its batch. So the batches are shared, resumed and repeated with the
// seeds, and need no books of their own.
const (
	firstBatchSeed = leastSeedsForSearches - 1 // the index of the seed that has batch 0
	seedsPerBatch  = 40                        // about as many as a batch has runs
)

// batchFrom returns the first batch that belongs to the seed with an index, or to a later seed.
func batchFrom(seed int64) int64 { return (seed - firstBatchSeed + seedsPerBatch - 1) / seedsPerBatch }

// seedOf returns the index of the seed that a batch belongs to.
func seedOf(batch int64) int64 { return firstBatchSeed + batch*seedsPerBatch }

// runPart runs the seeds of a job with their batches.
func (o *outcome) runPart(ctx context.Context, b *Binary, j *job) error {
	r := newResult(j.Test, j.Part.First)
	defer func() { o.Result, o.HasBatches = r.Result, r.hasBatches }()
	runSeeds := func(after int64) error {
		return r.runSeeds(ctx, b, after, func(text string) { o.Notes = append(o.Notes, text) }, twiceIf(j.Twice)...)
	}
	first, after := batchFrom(j.Part.First), batchFrom(j.Part.After)
	beforeBatches := j.Part.After // unless a seed shows that the test has batches after all
	if j.HasBatches {
		beforeBatches = min(seedOf(first), j.Part.After)
	}
	if err := runSeeds(beforeBatches); err != nil {
		return err
	}
	for batch := first; batch < after && (j.HasBatches || r.hasBatches); batch++ {
		if err := o.runBatch(ctx, b, r, batch); err != nil {
			return err
		}
	}
	return runSeeds(j.Part.After)
}

// runBatch makes one batch, and adds its failures to a result. It returns early if the context ends.
func (o *outcome) runBatch(ctx context.Context, b *Binary, r *result, batch int64) error {
	selection := fmt.Sprint("FAULTLINE_BATCH=", batch)
	for again := false; ctx.Err() == nil; again = true {
		p, err := run(ctx, b, r.test.Name, append(searchVariables(), selection)...)
		switch {
		case err != nil || p.state == nil:
			return err
		case len(p.searched) > 0 && p.crash() == "", stopped(ctx, p):
			r.addSearchFailures(p)
			o.Searched = append(o.Searched, p.searched...)
			return nil
		case again:
			r.addSearchFailures(p)
			return fmt.Errorf("the process of %s %s before its batch was complete, twice; %s repeats that batch\n%s",
				r.test.Name, cmp.Or(p.crash(), "ended"), selection, strings.TrimSpace(p.output))
		}
	}
	return nil
}
