module github.com/hmdsefi/faultline/harness-nats

go 1.27.0

require (
	github.com/hmdsefi/faultline/fault v0.1.0
	github.com/hmdsefi/faultline/faultline v0.1.0
	github.com/hmdsefi/faultline/workload v0.1.0
	github.com/nats-io/nats-server/v2 v2.14.4
	github.com/nats-io/nats.go v1.56.0
)

require (
	github.com/anishathalye/porcupine v1.3.1 // indirect
	github.com/antithesishq/antithesis-sdk-go v0.7.2-default-no-op // indirect
	github.com/google/go-tpm v0.9.8 // indirect
	github.com/hmdsefi/faultline/artifact v0.1.0 // indirect
	github.com/hmdsefi/faultline/check v0.1.0 // indirect
	github.com/hmdsefi/faultline/history v0.1.0 // indirect
	github.com/hmdsefi/faultline/human v0.1.0 // indirect
	github.com/hmdsefi/faultline/internal v0.1.0 // indirect
	github.com/hmdsefi/faultline/internal/runner v0.1.0 // indirect
	github.com/hmdsefi/faultline/kernel v0.1.0 // indirect
	github.com/hmdsefi/faultline/shrink v0.1.0 // indirect
	github.com/hmdsefi/faultline/simdisk v0.1.0 // indirect
	github.com/hmdsefi/faultline/simgo v0.1.0 // indirect
	github.com/hmdsefi/faultline/simnet v0.1.0 // indirect
	github.com/hmdsefi/faultline/strictjson v0.1.0 // indirect
	github.com/hmdsefi/faultline/timeline v0.1.0 // indirect
	github.com/hmdsefi/gograph v0.7.0 // indirect
	github.com/klauspost/compress v1.20.0 // indirect
	github.com/minio/highwayhash v1.0.4 // indirect
	github.com/nats-io/jwt/v2 v2.8.2 // indirect
	github.com/nats-io/nkeys v0.4.16 // indirect
	github.com/nats-io/nuid v1.0.1 // indirect
	golang.org/x/crypto v0.57.0 // indirect
	golang.org/x/sys v0.48.0 // indirect
	golang.org/x/time v0.15.0 // indirect
)
