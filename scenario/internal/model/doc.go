// Package model holds what runs without faults have shown of a service, and derives timeouts and limits from that.
// Package learn fills a [Model]. This package makes no run.
package model
