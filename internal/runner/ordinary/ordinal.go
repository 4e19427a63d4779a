package ordinary

import (
	"os"
	"strconv"
	"sync"

	"github.com/hmdsefi/faultline/internal/protocol"
)

// ordinalVariable holds how many ordinary tests have begun in a package. Each continues in a process of its own.
const ordinalVariable = protocol.Variable + "_ORDINAL"

// counting guards that variable.
var counting sync.Mutex

// Count counts an ordinary test. Call it before the test continues in another process.
func Count() {
	counting.Lock()
	defer counting.Unlock()
	_ = os.Setenv(ordinalVariable, strconv.Itoa(ordinal()+1)) // the name is valid
}

func ordinal() int {
	n, _ := strconv.Atoi(os.Getenv(ordinalVariable))
	return n
}
