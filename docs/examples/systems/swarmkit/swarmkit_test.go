package main

import (
	"context"
	"crypto/tls"
	"fmt"
	"maps"
	"testing"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/workload"
	"github.com/moby/swarmkit/v2/api"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
)

// read returns the cluster object. Its labels serve as keys.
func read(c workload.Call) (api.ControlClient, *api.Cluster, error) {
	conn, err := workload.Connection(c, func() (*grpc.ClientConn, error) {
		return grpc.NewClient(c.Node+":2375", grpc.WithTransportCredentials(credentials.NewTLS(&tls.Config{InsecureSkipVerify: true})))
	})
	if err != nil {
		return nil, nil, workload.Refused(err)
	}
	control := api.NewControlClient(conn)
	list, err := control.ListClusters(c, &api.ListClustersRequest{})
	if err != nil || len(list.Clusters) == 0 {
		return nil, nil, workload.Refused(fmt.Errorf("no cluster object: %v", err))
	}
	return control, list.Clusters[0], nil
}

func put(c workload.Call, key, value string) error {
	control, old, err := read(c)
	if err != nil {
		return err
	}
	old.Spec.Annotations.Labels = maps.Collect(maps.All(old.Spec.Annotations.Labels)) // never nil
	old.Spec.Annotations.Labels[key] = value
	_, err = control.UpdateCluster(c, &api.UpdateClusterRequest{ClusterID: old.ID, ClusterVersion: &old.Meta.Version, Spec: &old.Spec})
	return err
}

func get(c workload.Call, key string) (string, error) {
	_, cluster, err := read(c)
	if err != nil {
		return "", err
	}
	return cluster.Spec.Annotations.Labels[key], nil
}

func keepToken(op *faultline.Operator) error {
	_, cluster, err := read(workload.Call{Context: context.Background(), Node: op.Node})
	if err == nil {
		op.SetResult("TOKEN", cluster.RootCA.JoinTokens.Manager)
	}
	return err
}

// This test fails with a stale read, because a leader of SwarmKit reads from its memory without asking a quorum.
func TestManagers(t *testing.T) {
	faultline.Run(t, faultline.Options{}, func(w *faultline.World) {
		first := w.Command("first", ".").AfterFirstStart(keepToken)
		peers := w.Commands(2, "peer", ".").Env("JOIN_ADDRESS=first:4242", "JOIN_TOKEN=$(TOKEN)").StartAfter(first.Nodes()...)
		for _, c := range []*faultline.Command{first, peers} {
			c.PublishSocket(2375, "/run/swarm.sock").Role("leader", "became leader at", "became follower at").Ready(func(node string) error {
				_, _, err := read(workload.Call{Context: context.Background(), Node: node})
				return err
			})
		}
		workload.Add(w, workload.Options{Level: workload.Linearizable, LargestValue: 100}, workload.Keys{Put: put, Get: get})
	})
}
