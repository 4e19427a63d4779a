package server

import (
	"os"
	"syscall"

	"github.com/hmdsefi/faultline/internal/runner/sqlnode/host"
)

// stopScript stops a server whose test has ended.
const stopScript = `
if [ -n "$pid" ] && kill -QUIT "$pid"; then
	tries=0
	while [ -e "$1/data/postmaster.pid" ] && [ $((tries += 1)) -lt 100 ]; do sleep 0.05; done
fi`

// newServerScratch returns a directory that belongs to the server's user.
func newServerScratch() (*host.Scratch, error) {
	s, err := host.NewScratch("postgres", stopScript)
	if err != nil {
		return nil, err
	}
	if err := chown(s.Dir, serverUser()); err != nil {
		s.Remove()
		return nil, err
	}
	return s, nil
}

func chown(path string, owner *syscall.Credential) error {
	if owner == nil {
		return nil
	}
	return os.Chown(path, int(owner.Uid), int(owner.Gid))
}
