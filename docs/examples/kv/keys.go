package kv

import (
	"errors"

	"github.com/hmdsefi/faultline/workload"
)

// Keys tells a workload how to call the store. It takes a redirect for a refusal, which holds only if the network duplicates no request.
func Keys() workload.Keys {
	seq := 0
	call := func(c workload.Call, op Op) (string, error) {
		seq++
		sent := request{Seq: seq, Op: op}
		c.Client.Send(c.Node, sent)
		var answer reply
		isAnswered := c.Client.Await(answerTimeout, func(_ string, msg any) bool {
			answer = msg.(reply)
			return answer.Seq == sent.Seq
		})
		switch {
		case !isAnswered:
			return "", errors.New("no answer")
		case answer.NotLeader:
			return "", workload.Redirect(answer.Leader)
		}
		return answer.Value, nil
	}
	return workload.Keys{
		Put: func(c workload.Call, key, value string) error {
			_, err := call(c, Op{Kind: "put", Key: key, Value: value})
			return err
		},
		Get: func(c workload.Call, key string) (string, error) { return call(c, Op{Kind: "get", Key: key}) },
	}
}
