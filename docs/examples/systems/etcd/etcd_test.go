// Package etcd tests three unmodified members of etcd through their HTTP gateway.
package etcd

import (
	"encoding/json/v2"
	"testing"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/workload"
)

func TestEtcd(t *testing.T) {
	faultline.Run(t, faultline.Options{}, func(w *faultline.World) {
		addCluster(w)
		workload.Add(w, workload.Options{}, workload.Keys{Put: put, Get: get, Delete: remove})
	})
}

func addCluster(w *faultline.World) {
	w.Commands(3, "etcd", "go.etcd.io/etcd/server/v3",
		"--name=$(HOSTNAME)",
		"--data-dir=/data",
		"--listen-client-urls=http://0.0.0.0:2379",
		"--advertise-client-urls=http://$(HOSTNAME):2379",
		"--listen-peer-urls=http://0.0.0.0:2380",
		"--initial-advertise-peer-urls=http://$(HOSTNAME):2380",
		"--initial-cluster=etcd-0=http://etcd-0:2380,etcd-1=http://etcd-1:2380,etcd-2=http://etcd-2:2380",
		"--snapshot-count=10", // so that a member which was away needs a snapshot
		"--snapshot-catchup-entries=10",
	).Ready(faultline.Answers(2379, "/health"))
}

// pair is a key and its value. JSON has them in base64.
type pair struct {
	Key   []byte `json:"key"`
	Value []byte `json:"value,omitempty"`
	Lease string `json:"lease,omitempty"`
}

func send(c workload.Call, method string, p pair) (response string, err error) {
	request, err := json.Marshal(p)
	if err != nil {
		return "", err
	}
	return workload.HTTP{Port: 2379}.Send(c, "POST /v3/kv/"+method+" "+string(request))
}

func put(c workload.Call, key, value string) error {
	_, err := send(c, "put", pair{Key: []byte(key), Value: []byte(value)})
	return err
}

func remove(c workload.Call, key string) error {
	_, err := send(c, "deleterange", pair{Key: []byte(key)})
	return err
}

func get(c workload.Call, key string) (string, error) {
	response, err := send(c, "range", pair{Key: []byte(key)})
	if err != nil {
		return "", err
	}
	var found struct {
		Pairs []pair `json:"kvs"`
	}
	if err := json.Unmarshal([]byte(response), &found); err != nil || len(found.Pairs) == 0 {
		return "", err
	}
	return string(found.Pairs[0].Value), nil
}
