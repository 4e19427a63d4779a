package simgo_test

import (
	"fmt"
	"time"

	"github.com/hmdsefi/faultline/kernel"
	"github.com/hmdsefi/faultline/simgo"
)

// Two goroutines of an ordinary program on a node that is killed after a while.
func ExampleRuntime() {
	cfg := kernel.Config{Seed: 1}
	rt, err := simgo.New(&cfg)
	if err != nil {
		fmt.Println(err)
		return
	}
	sim := kernel.New(cfg)
	n := sim.AddNode("n1", rt.Main(func() {
		ticks := make(chan time.Time)
		go func() {
			for {
				time.Sleep(time.Minute)
				ticks <- time.Now()
			}
		}()
		for now := range ticks {
			fmt.Println(now.Format(time.TimeOnly))
		}
	}))
	sim.After(150*time.Second, n.Kill)
	rt.Run(func() { sim.RunFor(time.Hour) })
	fmt.Println(n.State(), sim.Failure())
	// Output:
	// 00:01:00
	// 00:02:00
	// down <nil>
}

// A package that simulates a service for programs finds out which process calls it.
func ExampleProcess() {
	owner := map[*simgo.Process]string{}
	lock := func(name string) { // what programs call
		p := simgo.Enter()
		said := fmt.Sprintf("%v: %s locks %s", p.Node().Sim().Now(), p.Node().Name(), name)
		defer fmt.Println(said) // as the program, to its standard output
		defer p.Leave()
		owner[p] = name
		p.OnEnd(func() {
			fmt.Printf("%v: %s is free\n", p.Node().Sim().Now(), name)
			delete(owner, p)
		})
	}

	cfg := kernel.Config{Seed: 1}
	rt, err := simgo.New(&cfg)
	if err != nil {
		fmt.Println(err)
		return
	}
	sim := kernel.New(cfg)
	sim.AddNode("n1", rt.Main(func() {
		lock("the database")
		time.Sleep(time.Second)
	}))
	rt.Run(func() { sim.RunFor(time.Minute) })
	// Output:
	// 0s: n1 locks the database
	// 1s: the database is free
}
