package server

import (
	"os"
	"regexp"
	"slices"
	"strings"
)

// settings are options of a server, as name=value.
type settings struct {
	// defaults make the server small, because a fork costs more for more memory.
	defaults []string
	// fixed are what the gate and determinism depend on.
	fixed []string
}

var commonSettings = settings{
	defaults: []string{
		"character_set_server=utf8mb4", // as in the Docker images
		"innodb_buffer_pool_size=32M",
		"innodb_log_buffer_size=2M",
		"key_buffer_size=64K",
		"table_open_cache_instances=1",
		"performance_schema_accounts_size=0",
		"performance_schema_hosts_size=0",
		"performance_schema_users_size=0",
		"performance_schema_digests_size=0",
		"performance_schema_events_stages_history_size=0",
		"performance_schema_events_stages_history_long_size=0",
		"performance_schema_events_statements_history_size=0",
		"performance_schema_events_statements_history_long_size=0",
		"performance_schema_events_transactions_history_size=0",
		"performance_schema_events_transactions_history_long_size=0",
		"performance_schema_events_waits_history_size=0",
		"performance_schema_events_waits_history_long_size=0",
		"performance_schema_max_cond_classes=0",
		"performance_schema_max_file_classes=0",
		"performance_schema_max_memory_classes=0",
		"performance_schema_max_mutex_classes=0",
		"performance_schema_max_rwlock_classes=0",
		"performance_schema_max_socket_classes=0",
		"performance_schema_max_stage_classes=0",
		"performance_schema_max_statement_classes=0",
		"performance_schema_max_prepared_statements_instances=0",
		"performance_schema_max_program_instances=0",
		"performance_schema_max_table_handles=0",
		"performance_schema_max_table_instances=0",
		"performance_schema_max_statement_stack=1",
		"performance_schema_max_digest_length=0",
		"performance_schema_max_sql_text_length=0",
	},
	fixed: []string{
		"skip_networking=1",
		"skip_log_bin",
		"event_scheduler=OFF",
		"thread_handling=one-thread-per-connection",
		"thread_cache_size=0",  // a session ends with its thread
		"performance_schema=1", // it says who holds a lock
		"performance_schema_instrument=wait/lock/metadata/sql/mdl=ON",
		"innodb_use_native_aio=0",
		"innodb_flush_method=fsync",
		"innodb_flush_log_at_trx_commit=0",
		"innodb_doublewrite=0",
		"innodb_buffer_pool_load_at_startup=0",
		"innodb_purge_threads=1",
		"innodb_read_io_threads=1",
		"innodb_write_io_threads=2",
		"innodb_stats_auto_recalc=0",
		"innodb_stats_persistent_sample_pages=1000000", // a smaller sample would be random
	},
}

const mariaDBLogSize = "innodb_log_file_size=16M"

var productSettings = map[string]settings{
	MySQL: {
		defaults: []string{
			"innodb_redo_log_capacity=16M",
			"performance_schema_error_size=0",
		},
		fixed: []string{
			"mysqlx=0",
			"tls_version=",
			"auto_generate_certs=0",
			"persisted_globals_load=0",
			"innodb_log_writer_threads=0",
			"innodb_parallel_read_threads=1",
			"innodb_ddl_threads=1",
		},
	},
	MariaDB: {
		defaults: []string{
			mariaDBLogSize,
			"aria_pagecache_buffer_size=1M",
		},
		fixed: []string{"ssl=0"},
	},
}

// flags returns the arguments of a server in a directory. chosen are settings of the test.
func (in *Installation) flags(dir string, chosen []string) []string {
	own := productSettings[in.Product]
	paths := []string{
		"basedir=" + in.base(),
		"datadir=" + dir + "/data",
		"secure_file_priv=" + dir + "/data",
		"tmpdir=" + dir,
		"socket=" + dir + "/socket",
		"pid_file=" + dir + "/pid",
	}
	flags := []string{"--no-defaults"}
	if os.Geteuid() == 0 {
		flags = append(flags, "--user=root")
	}
	for _, setting := range slices.Concat(commonSettings.defaults, own.defaults, chosen, commonSettings.fixed, own.fixed, in.permanent, paths) {
		flags = append(flags, "--"+setting)
	}
	return flags
}

// cutSetting returns the value of a setting, or "", and the other settings.
func cutSetting(settings []string, name string) (value string, others []string) {
	for _, setting := range settings {
		if n, v, _ := strings.Cut(setting, "="); SettingName(n) == name {
			value = v
		} else {
			others = append(others, setting)
		}
	}
	return value, others
}

// SettingName returns the canonical spelling of a setting's name.
func SettingName(name string) string { return strings.ReplaceAll(strings.ToLower(name), "-", "_") }

var (
	// modifiers matches the prefixes that a server accepts before the name of any option.
	modifiers = regexp.MustCompile(`^((loose|skip|disable|enable|maximum)_)+`)
	// reachesOutside matches the settings that name files, load code or involve other servers.
	reachesOutside = regexp.MustCompile(`(dir|directory|directories|_file|_filename|_path)$|` +
		`^(socket|port|user|chroot|daemonize|log_error|log_tc|secure_file_priv|grant_tables)$|` +
		`^((early_)?plugin_load|wsrep|group_replication|relay_log|replicate_)`)
)

// IsFixed reports whether a test must leave a setting alone.
func IsFixed(name string) bool {
	name = modifiers.ReplaceAllString(SettingName(name), "")
	fixed := slices.Concat(commonSettings.fixed, productSettings[MySQL].fixed, productSettings[MariaDB].fixed)
	return reachesOutside.MatchString(name) || slices.ContainsFunc(fixed, func(setting string) bool {
		fixedName, _, _ := strings.Cut(setting, "=")
		return strings.TrimPrefix(fixedName, "skip_") == name
	})
}
