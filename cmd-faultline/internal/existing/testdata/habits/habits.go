// Package habits has tests that are written as tests in public modules are.
package habits

// work returns before its worker has logged.
func work(log func(...any)) {
	done := make(chan struct{})
	go func() {
		close(done)
		log("done")
	}()
	<-done
}
