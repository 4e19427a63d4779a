package services

import (
	"context"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	awss3 "github.com/aws/aws-sdk-go-v2/service/s3"
	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/services/s3"
)

// Two clients create the same keys on the condition that they do not exist. The object of each winner is
// there after a restart and random faults.
func TestS3ConditionalPuts(t *testing.T) {
	deterministic(t)
	faultline.Run(t, faultline.Options{Duration: 40 * time.Second, QuietFor: 35 * time.Second, Seeds: 4}, func(w *faultline.World) {
		s3.Add(w, "s3", s3.Options{Buckets: []string{"locks"}})
		networkFaults(w)
		w.Script(restart("s3", 3*time.Second))
		for _, name := range []string{"c1", "c2"} {
			client(w, name, func(c *faultline.Client) {
				store := awss3.New(awss3.Options{BaseEndpoint: new("http://s3"), UsePathStyle: true, Region: "us-east-1",
					Credentials: aws.CredentialsProviderFunc(func(context.Context) (aws.Credentials, error) {
						return aws.Credentials{AccessKeyID: "key", SecretAccessKey: "secret"}, nil
					})})
				put := func(key string) error {
					ctx, cancel := context.WithTimeout(ctx, time.Second)
					defer cancel()
					_, err := store.PutObject(ctx, &awss3.PutObjectInput{Bucket: new("locks"), Key: &key, Body: strings.NewReader(name), IfNoneMatch: new("*")})
					return err
				}
				var won []string
				for n := range 20 {
					sleepUntil(c, time.Duration(n)*200*time.Millisecond)
					if key := fmt.Sprint("lock-", n); put(key) == nil {
						won = append(won, key)
					}
				}
				sleepUntil(c, 25*time.Second)
				check(put(name))
				for _, key := range append(won, name) {
					object := must(store.GetObject(ctx, &awss3.GetObjectInput{Bucket: new("locks"), Key: &key}))
					if owner := string(must(io.ReadAll(object.Body))); owner != name {
						w.Fail("the winner's object stays", "%s has created %s, and it belongs to %s", name, key, owner)
					}
				}
			})
		}
	})
}
