// Deprecated: this module is empty, and go mod tidy removes it. Its code is in internal/runner.
module github.com/hmdsefi/faultline/internal/report

go 1.26.0
