services:
  app:
    build: .
    command: sh -c "teashop install && exec teashop serve"
    depends_on: [nats]
  worker:
    build: .
    command: teashop work
    depends_on: [app]
  mail: {image: axllent/mailpit}
  nats: {image: "nats:2.14.4-alpine"}
  traces: {image: jaegertracing/all-in-one}
