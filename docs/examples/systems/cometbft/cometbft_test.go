// Package cometbft tests four unmodified validators of CometBFT with its example application, a key-value store.
package cometbft

import (
	"encoding/json/v2"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cometbft/cometbft/crypto/ed25519"
	cmtjson "github.com/cometbft/cometbft/libs/json"
	"github.com/cometbft/cometbft/p2p"
	"github.com/cometbft/cometbft/privval"
	"github.com/cometbft/cometbft/types"

	"github.com/hmdsefi/faultline/faultline"
	"github.com/hmdsefi/faultline/workload"
)

func TestValidators(t *testing.T) {
	encode := func(file any) string {
		text, err := cmtjson.Marshal(file)
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	names := []string{"validator-0", "validator-1", "validator-2", "validator-3"}
	genesis := types.GenesisDoc{ChainID: "test", GenesisTime: time.Unix(1, 0).UTC()}
	var keys []ed25519.PrivKey
	var peers []string
	for _, name := range names {
		key := ed25519.GenPrivKeyFromSecret([]byte(name))
		keys, peers = append(keys, key), append(peers, fmt.Sprintf("%s@%s:26656", p2p.PubKeyToID(key.PubKey()), name))
		genesis.Validators = append(genesis.Validators, types.GenesisValidator{PubKey: key.PubKey(), Power: 1})
	}

	faultline.Run(t, faultline.Options{}, func(w *faultline.World) {
		for i, key := range keys {
			w.Command(names[i], "github.com/cometbft/cometbft/cmd/cometbft", "start",
				"--home=/node",
				"--proxy_app=kvstore",
				"--rpc.laddr=tcp://0.0.0.0:26657",
				"--p2p.pex=false",
				"--p2p.persistent_peers="+strings.Join(slices.Concat(peers[:i], peers[i+1:]), ","),
			).
				File("/node/config/genesis.json", encode(genesis)).
				File("/node/config/node_key.json", encode(p2p.NodeKey{PrivKey: key})).
				File("/node/config/priv_validator_key.json", encode(privval.FilePVKey{PrivKey: key})).
				File("/node/data/priv_validator_state.json", encode(privval.FilePVLastSignState{})).
				Ready(faultline.Answers(26657, "/health"))
		}
		// A query reads the state of one validator. A transaction is a part of its URL, so values are short.
		workload.Add(w, workload.Options{Level: workload.StaleReads, LargestValue: 256}, workload.Keys{Put: put, Get: get})
	})
}

// result has the fields that the test needs of any response.
type result struct {
	Height   string `json:"height"` // of the block with a transaction
	Response struct {
		Value []byte `json:"value"`
	} `json:"response"`
}

func call(c workload.Call, query string) (result, error) {
	var decoded struct {
		Result *result `json:"result"`
	}
	response, err := workload.HTTP{Port: 26657}.Send(c, "GET /"+query)
	if err != nil {
		return result{}, err
	}
	if err := json.Unmarshal([]byte(response), &decoded); err != nil || decoded.Result == nil {
		return result{}, errors.New(response)
	}
	return *decoded.Result, nil
}

func put(c workload.Call, key, value string) error {
	got, err := call(c, fmt.Sprintf("broadcast_tx_commit?tx=0x%x", key+"="+value))
	if err == nil && got.Height == "0" {
		return errors.New("the transaction is in no block")
	}
	return err
}

func get(c workload.Call, key string) (string, error) {
	got, err := call(c, fmt.Sprintf("abci_query?data=0x%x", key))
	return string(got.Response.Value), err
}
