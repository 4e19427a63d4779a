FROM golang:1.27 AS build
WORKDIR /src
COPY . .
ARG VERSION=1.4
RUN go build -tags production -ldflags "-s -X main.version=$VERSION" -o /out/ .

FROM alpine
WORKDIR /app
COPY --from=build /out/teashop /usr/local/bin/
COPY pages pages
COPY compose.yaml /etc/notes
RUN sed -i s/mailpit/edited/ /etc/notes
VOLUME /data
ENTRYPOINT ["tini", "--"]
