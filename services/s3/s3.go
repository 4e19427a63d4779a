// Package s3 adds a stand-in for Amazon S3 to a simulation:
//
//	s3.Add(w, "s3", s3.Options{Buckets: []string{"invoices"}})
//	w.Command("api", "../cmd/api").Env("AWS_ENDPOINT_URL=http://s3")
//
// The node runs [gofakes3]. Clients must put the bucket in the path, as UsePathStyle of the AWS SDK does.
// The README says what survives a crash, and how the stand-in differs from S3.
package s3

import (
	"cmp"
	"fmt"
	"net/http"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/internal/relay"
	"github.com/johannesboyne/gofakes3"
)

// Options configures an object store. The zero value has no buckets.
type Options struct {
	// Buckets exist from the start.
	Buckets []string
	// Port is the port that clients use. 0 means 80.
	Port uint16
	// Reliable turns off the node's random faults, see [fault.Dependency].
	Reliable bool
}

// Add adds a node that serves HTTP. It accepts all credentials. A second node, <name>-storage,
// holds what survives a crash.
func Add(w *faultline.World, name string, opt Options) *faultline.Node {
	r := relay.New(fmt.Sprint(name, ":", cmp.Or(opt.Port, 80)))
	node := w.AddService(name, func() (faultline.Service, error) {
		s := faultline.Service{Main: func(*faultline.Node) { panic(fmt.Errorf("s3: %s: %w", name, r.Forward())) }}
		s.Ignores = func(k fault.KindInfo) bool { return k.Area == fault.AreaDisk && k.Kind != fault.WipeDisk }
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
	storage := faultline.Service{Main: func(*faultline.Node) { panic(fmt.Errorf("s3: %s: %w", name, r.Serve(opt.serve))) }}
	w.AddService(name+relay.StorageSuffix, func() (faultline.Service, error) { return storage, nil })
	return node
}

// serve runs an object store until its disk is wiped.
func (o Options) serve(l *relay.Listener) error {
	s := newStore(l)
	for _, bucket := range o.Buckets {
		if err := s.CreateBucket(bucket); err != nil && !gofakes3.IsAlreadyExists(err) {
			return err
		}
	}
	return http.Serve(l, s)
}
