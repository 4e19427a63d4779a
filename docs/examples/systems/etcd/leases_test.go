package etcd

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/workload"
)

var api = workload.HTTP{Port: 2379}

func TestLeasesAndSnapshots(t *testing.T) {
	faultline.Run(t, faultline.Options{}, func(w *faultline.World) {
		addCluster(w)
		empty := w.Command("restored", "go.etcd.io/etcd/server/v3", "--data-dir=/data",
			"--listen-client-urls=http://0.0.0.0:2379", "--advertise-client-urls=http://restored:2379").Spare()
		empty.BeforeEachStart(func(op *faultline.Operator) error {
			_, err := op.RunTool("go.etcd.io/etcd/etcdutl/v3", "snapshot", "restore", "/backups/0", "--data-dir=/data")
			return err
		})
		workload.Add(w, workload.Options{LargestValue: 256}, workload.Keys{Put: put, Get: get, Delete: remove},
			workload.Expiry{Put: putWithLease, Get: get, Tolerance: time.Second, FaultsExtend: true}, // a new leader renews each lease
			workload.Backup{Full: snapshot, To: empty.Nodes()[0]})
	})
}

func putWithLease(c workload.Call, key, value string, lifetime time.Duration) error {
	var lease struct{ ID string }
	response, err := api.Send(c, fmt.Sprintf(`POST /v3/lease/grant {"TTL": %.0f}`, lifetime.Seconds()))
	if err != nil || json.Unmarshal([]byte(response), &lease) != nil {
		return workload.Refused(fmt.Errorf("no lease in %q: %w", response, err))
	}
	_, err = send(c, "put", pair{Key: []byte(key), Value: []byte(value), Lease: lease.ID})
	return err
}

// snapshot reads a key first, because a member that is cut off would send its old state.
func snapshot(c workload.Call) (string, error) {
	if _, err := get(c, "k0"); err != nil {
		return "", err
	}
	response, err := api.Send(c, "POST /v3/maintenance/snapshot {}")
	var file bytes.Buffer
	for line := range strings.Lines(response) {
		var part struct{ Result *struct{ Blob []byte } }
		if json.Unmarshal([]byte(line), &part) != nil || part.Result == nil {
			return "", fmt.Errorf("the snapshot ends with %.200q", line)
		}
		file.Write(part.Result.Blob)
	}
	return file.String(), err
}
