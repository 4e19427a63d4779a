FROM golang AS build
WORKDIR /src
COPY . .
RUN go build ./cmd/...

FROM debian
WORKDIR /app
COPY --from=build /src .
CMD ./api -listen=:${PORT:-8000}
