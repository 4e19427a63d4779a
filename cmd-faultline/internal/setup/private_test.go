package setup

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"
)

// privateServices has a value that begins with xq in each place from which a value can reach the test.
const privateServices = `
services:
  api:
    build:
      args: {V: xqarg}
      dockerfile_inline: |
        FROM golang
        ARG V
        ENV INLINE=xqinline
        RUN go build -ldflags=-X=main.v=$$V -o /server ./cmd/api
    command: sh -c '/server xqstep; /server -key=xqflag xqword'
    environment: {A: xqenv, PIN: 987654, REDIS_PASSWORD: correct-horse, LEVEL: very_verbose}
    hostname: xqhost
    working_dir: /xqdir
    healthcheck: {test: "curl localhost/xqpath"}
  cache: {image: redis, command: redis-server --requirepass correct-horse}
`

func TestPrivateComposeFiles(t *testing.T) {
	outside := filepath.Join(tree(t, map[string]string{"a.yaml": privateServices}), "a.yaml")
	for name, compose := range map[string]string{
		"include":        "include: [a.local]",
		"nested include": "include: [{path: [deploy/more.yaml]}]",
		"computed name":  "include: ['${FILE:-a.local}']",
		"link":           "include: [link.yaml]",
		"outside":        "include: [{path: '" + outside + "', project_directory: .}]",
		"extends": `services: {api: {extends: {file: a.local, service: api}},
			cache: {extends: {file: a.local, service: cache}}}`,
	} {
		t.Run(name, func(t *testing.T) {
			dir := repositoryOf(t, ".gitignore", "*.local", "README.md", "A correct horse is very_verbose.",
				"a.local", privateServices, "deploy/more.yaml", "include: [../a.local]", "compose.yaml", compose)
			if err := os.Symlink("a.local", filepath.Join(dir, "link.yaml")); err != nil {
				t.Skip(err)
			}
			test, said := planned(t, Options{Dir: dir})
			wantNone(t, test+said, "xq", "987654", "horse")
			password := regexp.MustCompile(`Password: "(.+?)"`).FindStringSubmatch(test)
			if password == nil {
				t.Fatalf("Redis has no password:\n%s", test)
			}
			wantAll(t, test, `"REDIS_PASSWORD=`+password[1], `"LEVEL=very_verbose"`, `"INLINE=`, `"-key=`, "-X=main.v=")
		})
	}
}

func TestPublicComposeFilesStayAsTheyAre(t *testing.T) {
	test, said := planned(t, Options{Dir: repositoryOf(t, "deploy/a.yaml", privateServices, "compose.yaml", `
name: shop
services:
  api: {extends: {file: deploy/a.yaml, service: api}}
  again: {extends: api, hostname: again}
`)})
	wantAll(t, test, "PIN=987654", "correct-horse", "-key=xqflag")
	wantNone(t, said, "git ignores")
}

func TestPrivateDockerfiles(t *testing.T) {
	test, _ := planned(t, Options{Dir: repositoryOf(t, ".gitignore", "*.local", "a.yml", "key: none",
		"compose.yaml", "services: {api: {build: {dockerfile: api.local}}, db: {build: {dockerfile: db.local}}}",
		"db.local", "FROM postgres\nENV POSTGRES_USER=xquser",
		"api.local", `
FROM golang
ARG PART=xqpart
ENV JOINED=none${PART} MODE=debug
COPY a.yml /
RUN go build -ldflags=-X=main.key=xqlink -o /server ./cmd/api
RUN echo xqfile >/key && sed -i s/none/xqedit/ /a.yml
CMD ["/server", "-pxqflag"]
`)})
	wantNone(t, test, "xq")
	wantAll(t, test, `"JOINED=`, `"MODE=debug"`, "-X=main.key=", `File("/key"`, `edited(t, "../a.yml"`, "postgres.Add")
}
