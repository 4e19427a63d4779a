services:
  api:
    build: .
    deploy: {replicas: 2}
    environment: {PORT: 7000, BROKER: "broker:29092"}
    volumes: ["./conf/topic:/app/topic.conf"]
    depends_on: {seed: {condition: service_completed_successfully}}
  seed:
    build: .
    command: ./seed
  kafka: {image: apache/kafka, hostname: broker}
  cache: {image: redis, command: redis-server --requirepass s3cret}
  files: {image: minio/minio}
  buckets:
    image: minio/mc
    entrypoint: sh -c "mc alias set local http://files:9000 a b && mc mb --ignore-existing local/orders"
