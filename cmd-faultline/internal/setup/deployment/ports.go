package deployment

import ()

// The usual ports of services.
const (
	postgresPort = 5432
	mysqlPort    = 3306
	redisPort    = 6379
	NATSPort     = 4222
)

// UsualPorts has the services that programs expect at ports.
var UsualPorts = map[int]string{
	postgresPort: "postgres",
	mysqlPort:    "mysql",
	redisPort:    "redis",
	NATSPort:     "nats",
	25:           "smtp",
	465:          "smtp",
	587:          "smtp",
	1025:         "smtp",
	2525:         "smtp",
}
