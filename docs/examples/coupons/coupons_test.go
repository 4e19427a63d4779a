package main

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/fault"
	"github.com/hmdsefi/faultline/faultline"
)

// TestFindsBug passes if the check finds the bug of the service.
func TestFindsBug(t *testing.T) {
	faultline.ExpectFailure(t, faultline.Options{}, "each coupon is redeemed once", setup)
}

func setup(w *faultline.World) {
	w.Command("shop", ".") // the main package in this directory, unmodified
	w.GoClient("alice", func(c *faultline.Client) {
		client, redeemed := http.Client{Timeout: time.Second}, map[string]bool{}
		for range c.Operations() {
			time.Sleep(100 * time.Millisecond) // virtual time
			coupon := fmt.Sprint("coupon-", c.Rand().IntN(10))
			op := c.Invoke("redeem", coupon)
			resp, err := client.Post("http://shop:8080/redeem/"+coupon, "", nil)
			if err != nil {
				op.Unknown(err.Error())
				continue
			}
			_ = resp.Body.Close()
			op.OK(resp.Status)
			if resp.StatusCode == http.StatusOK && redeemed[coupon] {
				w.Fail("each coupon is redeemed once", "%s was redeemed twice", coupon)
			}
			redeemed[coupon] = true
		}
	})
	w.Faults(fault.Default()) // crashes, power losses, partitions, slow disks, wrong clocks
}
