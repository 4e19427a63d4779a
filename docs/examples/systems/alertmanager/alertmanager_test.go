// Package alertmanager tests the silences that three unmodified members of Prometheus Alertmanager share by gossip.
package alertmanager

import (
	"encoding/json/v2"
	"fmt"
	"testing"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/workload"
)

func TestSilences(t *testing.T) {
	faultline.Run(t, faultline.Options{}, func(w *faultline.World) {
		w.Commands(3, "am", "github.com/prometheus/alertmanager/cmd/alertmanager",
			"--config.file=/alertmanager.yml",
			"--storage.path=/data",
			"--cluster.peer=am-0:9094",
			"--cluster.peer=am-1:9094",
			"--cluster.peer=am-2:9094",
		).File("/alertmanager.yml", "{route: {receiver: nobody}, receivers: [{name: nobody}]}").Ready(faultline.Answers(9093, "/-/ready"))

		// Each member accepts a silence alone, and saves its silences only every 15 minutes.
		promises := workload.Options{Level: workload.Eventual, Quorum: 1, Without: workload.Persistence, LargestValue: 256}
		workload.Add(w, promises, workload.Set{Add: silence, List: silences})
	})
}

var api = workload.HTTP{Port: 9093}

func silence(c workload.Call, comment string) error {
	const request = `POST /api/v2/silences {"comment": %q, "createdBy": "test", "startsAt": "2000-01-01T00:00:00Z",
		"endsAt": "2100-01-01T00:00:00Z", "matchers": [{"name": "job", "value": "web", "isRegex": false}]}`
	_, err := api.Send(c, fmt.Sprintf(request, comment))
	return err
}

func silences(c workload.Call, _ string) (comments []string, next string, err error) {
	response, err := api.Send(c, "GET /api/v2/silences")
	if err != nil {
		return nil, "", err
	}
	var all []struct {
		Comment string `json:"comment"`
	}
	err = json.Unmarshal([]byte(response), &all)
	for _, s := range all {
		comments = append(comments, s.Comment)
	}
	return comments, "", err
}
