package relink

import (
	"regexp"
	"slices"
	"strings"
	"sync"
)

// prefix begins the names that the folder c defines.
const prefix = "faultline_sqlite_"

// replaced lists the functions of c/libc.c.
var replaced = strings.Fields(`
	__errno_location open close fsync fdatasync ftruncate fstat fchmod fchown fcntl lseek read write pread pwrite
	posix_fallocate access stat lstat readlink mkdir unlink rmdir utimes getcwd mmap mremap munmap
	malloc free malloc_usable_size calloc realloc
	getpid geteuid sysconf getenv dlopen dlerror
	gettimeofday time localtime_r localtime nanosleep usleep
	pthread_mutex_init pthread_mutex_destroy pthread_mutex_trylock pthread_mutex_lock pthread_mutex_unlock pthread_create
	crosscall2 sqlite3_open_v2 sqlite3_backup_init`)

// replacement returns the function of c/libc.c that takes the place of an import.
func replacement(name string) (ours string, ok bool) {
	name = strings.TrimSuffix(name, "64") // as in pread64, which is pread on these processors
	return prefix + name, slices.Contains(replaced, name)
}

// harmless matches the imports that need no replacement, because they do not depend on the machine or the process.
var harmless = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`^(` + strings.Join([]string{
		// Strings and numbers.
		`(__)?(mem(r?chr|cmp|cpy|move|set)|str(r?chr|chrnul|n?(case)?cmp|n?cpy|n?cat|c?spn|n?len|str)|v?snprintf)(_chk)?`,
		`(__isoc23_)?strto(d|f|u?ll?)|ato[fi]|bcmp|qsort|__ctype_\w+_loc|is(alnum|alpha|x?digit|space)|to(lower|upper)`,
		`(a?(cos|sin|tan)h?|atan2|ceil|exp2?|l?l?abs|fabs|floor|fmax|fmin|fmod|log(2|10)?|pow|l?l?round|sqrt|trunc)[fl]?`,
		`(u|ubrk|ucol|uregex)_\w+`, // ICU

		// What cgo and the C compiler add.
		`_cgo\w+|_GLOBAL_OFFSET_TABLE_|__tls_get_addr|__stack_chk_\w+|__assert_fail|abort|__aarch64_\w+|__cpu_\w+|__[a-z]+[sdtx][fi][23]?`,

		// These only prepare or follow a function that is replaced.
		`pthread_(mutexattr|cond)_\w+|pthread_join|dlsym|dlclose`,
	}, "|") + `)$`)
})
