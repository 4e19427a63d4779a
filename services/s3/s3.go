// Package s3 adds a stand-in for Amazon S3 to a simulation:
//
//	s3.Add(w, "s3", s3.Options{Buckets: []string{"invoices"}})
//	w.Command("api", "../cmd/api").Env("AWS_ENDPOINT_URL=http://s3")
//
// The node runs [gofakes3]. Clients must put the bucket in the path, as UsePathStyle of the AWS SDK does.
// The README says what survives a crash, and how the stand-in differs from S3.
package s3

import (
	"fmt"
	"net/http"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/johannesboyne/gofakes3"
	"github.com/johannesboyne/gofakes3/backend/s3bolt"
)

// Options configures an object store. The zero value has no buckets.
type Options struct {
	// Buckets exist from the start.
	Buckets []string
	// Reliable turns off the node's random faults, see [fault.Dependency].
	Reliable bool
}

// Add adds a node that serves HTTP on port 80. It accepts all credentials.
func Add(w *faultline.World, name string, opt Options) *faultline.Node {
	return w.AddService(name, func() (faultline.Service, error) {
		s := faultline.Service{Main: func(*faultline.Node) { panic(fmt.Errorf("s3: %s: %w", name, serve(opt))) }}
		for _, bucket := range opt.Buckets {
			if err := gofakes3.ValidateBucketName(bucket); err != nil {
				return s, fmt.Errorf("s3.Options.Buckets has %q: %w", bucket, err)
			}
		}
		if !opt.Reliable {
			s.Faults = fault.Dependency(name)
		}
		return s, nil
	})
}

// serve returns only if the server cannot run.
func serve(opt Options) error {
	store, err := s3bolt.NewFile("/var/lib/s3.db")
	if err != nil {
		return err
	}
	for _, bucket := range opt.Buckets {
		if err := store.CreateBucket(bucket); err != nil && !gofakes3.IsAlreadyExists(err) {
			return err
		}
	}
	return http.ListenAndServe(":80", gofakes3.New(store).Server())
}
