#!/bin/sh
# Imports the PostgreSQL server, the C compiler and a shell of this Debian or Ubuntu machine as the image $1.
set -eu
programs="/bin/sh /bin/rm /bin/sleep /usr/bin/cc /usr/bin/as /usr/bin/ld /usr/bin/locale"
folders="/usr/lib/postgresql /usr/share/postgresql /usr/share/zoneinfo $(dirname "$(cc -print-libgcc-file-name)") $(dirname "$(cc -print-prog-name=cc1)")"
{
	# shellcheck disable=SC2086 # lists of paths
	find $programs $folders -type f -o -type l | grep -v -e /bitcode/ -e llvmjit -e '/cc1plus$' -e '/lto1$' -e 'san\.\(a\|so\)$'
	dpkg -L libc6 libc6-dev linux-libc-dev libgcc-s1 | grep -v -e '^/usr/share' -e /gconv/ | grep ^/
	# shellcheck disable=SC2086 # a list of paths
	ldd $programs /usr/lib/postgresql/*/bin/postgres /usr/lib/postgresql/*/bin/initdb "$(cc -print-prog-name=cc1)" | grep -o '[[:space:]]/[^ ]*' | cut -c2-
	echo /etc/passwd
} | sort -u | while read -r file; do
	if [ -f "$file" ]; then echo "$file"; fi
done | tar --create --dereference --hard-dereference --files-from=- 2>/dev/null | docker import - "$1"
