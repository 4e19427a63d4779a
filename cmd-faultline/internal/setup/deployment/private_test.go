package deployment_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/hmdsefi/faultline/cmd-faultline/internal/setup/deployment"
	"github.com/hmdsefi/faultline/cmd-faultline/internal/setup/setuptest"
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
  mail: {image: axllent/mailpit, command: "--smtp-auth me:xqmail --password=correct-horse"}
  queue: {image: redis, command: sh -c 'login xqlogin; redis-cli -a xqcli; exit 1'}
`

func TestPrivateComposeFiles(t *testing.T) {
	outside := filepath.Join(setuptest.Tree(t, map[string]string{"a.yaml": privateServices}), "a.yaml")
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
			dir := setuptest.RepositoryOf(t, ".gitignore", "*.local", "README.md", "A correct horse is a very_verbose key.",
				"a.local", privateServices, "deploy/more.yaml", "include: [../a.local]", "compose.yaml", compose)
			if err := os.Symlink("a.local", filepath.Join(dir, "link.yaml")); err != nil {
				t.Skip(err)
			}
			test, said := planned(t, deployment.Source{Dir: dir})
			setuptest.WantNone(t, test+said, "xq", "987654", "horse")
			password := regexp.MustCompile(`Password: "(.+?)"`).FindStringSubmatch(test)
			if password == nil {
				t.Fatalf("Redis has no password:\n%s", test)
			}
			setuptest.WantAll(t, test, `"REDIS_PASSWORD=`+password[1], `"LEVEL=very_verbose"`, `"INLINE=`, `"-key=`, "-X=main.v=")
		})
	}
}

func TestPublicComposeFilesStayAsTheyAre(t *testing.T) {
	test, said := planned(t, deployment.Source{Dir: setuptest.RepositoryOf(t, "deploy/a.yaml", privateServices, "compose.yaml", `
name: shop
services:
  api: {extends: {file: deploy/a.yaml, service: api}}
  again: {extends: api, hostname: again}
`)})
	setuptest.WantAll(t, test, "PIN=987654", "correct-horse", "-key=xqflag")
	setuptest.WantNone(t, said, "made up", "untracked", "***")
}

func TestPrivateDockerfiles(t *testing.T) {
	test, said := planned(t, deployment.Source{Dir: setuptest.RepositoryOf(t, ".gitignore", "*.local",
		"a.yml", "key: none", "b.yml", "mode: slow", "README.md", "A correct horse has a cache, and b.yml.",
		"compose.yaml", "services: {api: {build: {dockerfile: api.local}}, db: {build: {dockerfile: db.local}}}",
		"db.local", "FROM postgres\nENV POSTGRES_USER=xquser",
		"api.local", `
FROM golang
ARG PART=xqpart
ENV JOINED=none${PART} MODE=debug
ARG PW=correct-horse
ENV URL=redis://:${PW}@cache
COPY a.yml b.yml /
RUN make TOKEN=xqmake && sed -i -E 's/xqpattern|slow/debug/' /b.yml
RUN go build -ldflags=-X=main.key=xqlink -o /server ./cmd/api
RUN echo xqfile >/key && sed -i s/none/xqedit/ /a.yml
CMD ["/server", "-pxqflag", "-pxqJDRA==", "--verbose", "--token", "--xqdashes"]
`)})
	setuptest.WantNone(t, test+said, "xq", "horse")
	setuptest.WantAll(t, test, `"--verbose", "--token"`, `File("/b.yml", "mode: debug")`)
	setuptest.WantAll(t, test, `"JOINED=`, `"MODE=debug"`, "-X=main.key=", `File("/key"`, `edited(t, "../a.yml"`, "postgres.Add")
}

const privatePIN = "services: {api: {image: shop/api, environment: [PIN=xqpin]}}"

// wantNoPIN checks that the test has the variable of privatePIN with another value.
func wantNoPIN(t *testing.T, o deployment.Source) {
	t.Helper()
	test, said := planned(t, o)
	setuptest.WantAll(t, test, `"PIN=`)
	setuptest.WantNone(t, test+said, "xq")
}

func TestIgnoredFileOfASubmodule(t *testing.T) {
	dir := setuptest.RepositoryOf(t, "compose.yaml", "include: [deploy/a.local]",
		"deploy/.gitignore", "*.local", "deploy/a.local", privatePIN)
	setuptest.MustRun(t, dir, "git", "init", "--quiet", "deploy")
	setuptest.MustRun(t, dir, "git", "update-index", "--add", "--cacheinfo", "160000,"+strings.Repeat("1", 40)+",deploy")
	wantNoPIN(t, deployment.Source{Dir: dir})
}

func TestComposeFileAboveTheRepository(t *testing.T) {
	outer := setuptest.Tree(t, map[string]string{"compose.yaml": privatePIN})
	setuptest.MustRun(t, outer, "git", "init", "--quiet") // such as a home directory under version control
	dir := filepath.Join(outer, "shop")
	if err := os.Rename(setuptest.RepositoryOf(t), dir); err != nil {
		t.Fatal(err)
	}
	wantNoPIN(t, deployment.Source{Dir: dir, Compose: "../compose.yaml"})
}

func TestUntrackedCopyMakesNothingPublic(t *testing.T) {
	wantNoPIN(t, deployment.Source{Dir: setuptest.RepositoryOf(t, ".gitignore", "*.local", "compose.yaml", "include: [a.local]",
		"a.local", privatePIN, "a.local~", privatePIN)})
}

func TestPrivateFilesWithoutGit(t *testing.T) {
	const api = "services: {api: {image: shop/api, "
	for name, files := range map[string][]string{
		"env_file":      {"compose.yaml", api + "env_file: .env}}", ".env", "PIN=xqpin"},
		"any name":      {"compose.yaml", api + "env_file: keys.txt}}", "keys.txt", "PIN=xqpin"},
		"interpolation": {"compose.yaml", api + "environment: ['PIN=${PIN}']}}", ".env", "PIN=xqpin"},
		"ignored":       {"compose.yaml", "include: [a.local]", ".gitignore", "*.local", "a.local", privatePIN},
		"script": {"prod.env", "PIN=xqpin", "Dockerfile", `
FROM golang
COPY . .
RUN go build -o /server ./cmd/api
CMD . ./prod.env; PIN=$PIN /server`},
	} {
		t.Run(name, func(t *testing.T) {
			wantNoPIN(t, deployment.Source{Dir: setuptest.Shop(t, append(files, "cmd/api/main.go", setuptest.Program)...)})
		})
	}
}

func TestWordsOfTheSourceStayWithoutGit(t *testing.T) {
	test, _ := planned(t, deployment.Source{Dir: setuptest.Shop(t, "cmd/api/main.go", setuptest.Program+"// It can be ephemeral.",
		"compose.yaml", "services: {api: {image: shop/api, env_file: .env}}", ".env", "STORE=ephemeral")})
	setuptest.WantAll(t, test, `"STORE=ephemeral"`)
}
