package net

import (
	"context"
	"time"
	_ "unsafe" // for linkname
)

// simAnswer is the answer of the simulated name server. Package simgo/gonet has a copy of this type.
type simAnswer struct {
	records []simRecord
	why     string          // why there are no records
	failed  bool            // the server has failed; the name may exist
	wait    <-chan struct{} // the server does not answer; ask again when this channel is closed
}

type simRecord struct {
	name string
	ip   []byte
	port uint16
}

// simLookupHook asks the simulated name server for records of the type "A", "PTR" or "SRV". The
// empty name is the caller's machine. Only simulated programs call it.
//
//go:linkname simLookupHook
var simLookupHook func(recordType, name string) simAnswer

//go:linkname runtime_simRefusesCallback runtime.simRefusesCallback
func runtime_simRefusesCallback(what string) bool

// simRefuseLookup returns an error if a callback of the simulator asks for a name.
func simRefuseLookup(name string) error {
	if !runtime_simRefusesCallback("looks up a name") {
		return nil
	}
	return simNotFound(name, "a callback of the simulation cannot use the network")
}

// simLookupTimeout is the default of resolv.conf: two attempts of five seconds.
const simLookupTimeout = 10 * time.Second

func simLookup(ctx context.Context, recordType, name string) ([]simRecord, error) {
	if simLookupHook == nil {
		return nil, simNotFound(name, simNoNetwork)
	}
	answer := simLookupHook(recordType, name)
	if answer.wait != nil {
		limit := time.NewTimer(simLookupTimeout)
		defer limit.Stop()
		for ; answer.wait != nil; answer = simLookupHook(recordType, name) {
			select {
			case <-answer.wait:
			case <-ctx.Done():
				return nil, newDNSError(mapErr(ctx.Err()), name, "")
			case <-limit.C:
				return nil, newDNSError(errTimeout, name, "")
			}
		}
	}
	switch {
	case answer.failed:
		return nil, newDNSError(errServerTemporarilyMisbehaving, name, "")
	case len(answer.records) == 0:
		return nil, simNotFound(name, answer.why)
	}
	return answer.records, nil
}

// simNotFound is the error of a name that no machine has.
func simNotFound(name, why string) error {
	return &DNSError{Err: errNoSuchHost.Error() + " (" + why + ")", Name: name, IsNotFound: true}
}

// simDials reports whether a resolver reaches its name server with its own Dial. Go's resolver
// then runs as it does in production.
func (r *Resolver) simDials() bool { return r != nil && r.Dial != nil }

// simDNSConfig takes the place of /etc/resolv.conf, which package net caches for the real process.
func simDNSConfig() *dnsConfig {
	return &dnsConfig{servers: []string{"127.0.0.1:53"}, ndots: 1, timeout: simLookupTimeout / 2, attempts: 2}
}

// simInHosts reports whether /etc/hosts would have a name.
func simInHosts(name string) bool {
	if stringsEqualFold(name, "localhost") {
		return true
	}
	return simLookupHook != nil && stringsEqualFold(name, simLookupHook("A", "").records[0].name)
}

// simQueries stands in for dnsWaitGroup, in which a killed process would leave its count.
type simQueries struct{}

func (simQueries) Add(n int) {
	if !runtime_simulated() {
		dnsWaitGroup.Add(n)
	}
}

func (q simQueries) Done() { q.Add(-1) }

func (r *Resolver) simLookupIP(ctx context.Context, network, host string) (addrs []IPAddr, err error) {
	if r.simDials() && !simInHosts(host) {
		return r.goLookupIP(ctx, network, host, hostLookupDNS, simDNSConfig())
	}
	records, err := simLookup(ctx, "A", host)
	for _, record := range records {
		ip := IP(record.ip)
		if ipVersion(network) == '6' {
			if !ip.IsLoopback() {
				return nil, simNotFound(host, "simulated machines have IPv4 addresses; use network \"tcp\" or \"tcp4\"")
			}
			ip = IPv6loopback
		}
		addrs = append(addrs, IPAddr{IP: ip})
	}
	return addrs, err
}

func (r *Resolver) simLookupHost(ctx context.Context, host string) (list []string, err error) {
	addrs, err := r.simLookupIP(ctx, "ip", host)
	for _, addr := range addrs {
		list = append(list, addr.String())
	}
	return list, err
}

func (r *Resolver) simLookupCNAME(ctx context.Context, host string) (string, error) {
	if r.simDials() {
		return r.goLookupCNAME(ctx, host, hostLookupDNS, simDNSConfig())
	}
	if _, err := simLookup(ctx, "A", host); err != nil {
		return "", err
	}
	return absDomainName(host), nil
}

func (r *Resolver) simLookupAddr(ctx context.Context, addr string) ([]string, error) {
	switch ip := ParseIP(addr); {
	case ip == nil:
		return nil, &DNSError{Err: "unrecognized address", Name: addr}
	case r.simDials() && !ip.IsLoopback():
		return r.goLookupPTR(ctx, addr, hostLookupDNS, simDNSConfig())
	}
	records, err := simLookup(ctx, "PTR", addr)
	if err != nil {
		return nil, err
	}
	return []string{records[0].name}, nil
}

func simLookupSRV(ctx context.Context, service, proto, name string) (cname string, list []*SRV, err error) {
	if service != "" || proto != "" {
		name = "_" + service + "._" + proto + "." + name
	}
	records, err := simLookup(ctx, "SRV", name)
	if err != nil {
		return "", nil, err
	}
	for _, record := range records {
		list = append(list, &SRV{Target: record.name + ".", Port: record.port, Weight: 1})
	}
	return absDomainName(name), list, nil
}

// simLookupPort knows the services that are built into package net, and those of /etc/services that
// servers commonly name.
func simLookupPort(network, service string) (int, error) {
	port, ok := map[string]int{
		"amqp": 5672, "amqps": 5671, "domain": 53, "http-alt": 8080, "ldap": 389, "ldaps": 636, "mysql": 3306, "ntp": 123,
		"postgres": 5432, "postgresql": 5432, "redis": 6379, "submission": 587, "syslog": 514,
	}[service]
	if ok {
		return port, nil
	}
	return lookupPortMap(network, service)
}

func simNoRecord(what, name string) error {
	return simNotFound(name, "simulated machines have addresses, and no "+what+" records")
}

// simOwnIP returns the address of the machine that the caller runs on.
func simOwnIP() IP {
	if simLookupHook == nil {
		return IPv4(10, 0, 0, 0).To4()
	}
	return IP(simLookupHook("A", "").records[0].ip).To4()
}
