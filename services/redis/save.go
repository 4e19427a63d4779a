package redis

import (
	"fmt"
	"slices"
	"strings"
)

// createNothing has the commands that leave an empty server empty. The commands within a script or a transaction are
// seen one by one.
var createNothing = slices.Concat(sessionCommands, readCommands, strings.Fields(`
	BLMOVE BLPOP BRPOP BRPOPLPUSH BZPOPMAX BZPOPMIN CONFIG DEL EVAL EVALSHA EXEC EXPIRE FLUSHALL FLUSHDB INFO LMOVE
	LPOP PSUBSCRIBE PTTL PUBLISH RPOP RPOPLPUSH SCAN SCRIPT SUBSCRIBE TIME TTL UNLINK XREAD`))

// firstWrite is the first command that may have stored a key in a server, or "".
type firstWrite string

func (w *firstWrite) note(command string) {
	if *w == "" && !slices.Contains(createNothing, command) {
		*w = firstWrite(command)
	}
}

// save implements faultline.Service.Save. Every run begins with an empty server, so only that state can be saved.
func (w *firstWrite) save() (any, error) {
	if *w != "" {
		return nil, fmt.Errorf("the start has sent it the command %s", *w)
	}
	return nil, nil
}
