// The driver of hashicorp/raft. ../main.ts describes the protocol.
package main

import (
	"encoding/binary"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/hashicorp/raft"
	bolt "github.com/hashicorp/raft-boltdb/v2"
)

type counter struct{ bytes int64 }

func (c *counter) Apply(entry *raft.Log) any {
	c.bytes += int64(len(entry.Data))
	return c.bytes
}

func (c *counter) Snapshot() (raft.FSMSnapshot, error) { return &counter{c.bytes}, nil }

func (c *counter) Restore(from io.ReadCloser) error {
	return binary.Read(from, binary.BigEndian, &c.bytes)
}

func (c *counter) Persist(to raft.SnapshotSink) error {
	check(binary.Write(to, binary.BigEndian, c.bytes))
	return to.Close()
}

func (c *counter) Release() {}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func main() {
	node := open(os.Args[1], os.Args[3+must(strconv.Atoi(os.Args[2]))], os.Args[3:])
	for node.Leader() == "" {
		time.Sleep(20 * time.Millisecond)
	}
	fmt.Println("ready")
	for {
		var inFlight int
		var seconds float64
		if _, err := fmt.Scan(&inFlight, &seconds); err != nil {
			return
		}
		if node.State() == raft.Leader {
			load(node, inFlight, seconds)
		} else {
			fmt.Println("null")
		}
	}
}

func open(directory, own string, addresses []string) *raft.Raft {
	config := raft.DefaultConfig()
	config.LocalID = raft.ServerID(own)
	config.LogOutput = io.Discard
	// These let one write take all commands in flight. The default is 64.
	config.BatchApplyCh = true
	config.MaxAppendEntries = 256
	store := must(bolt.NewBoltStore(filepath.Join(directory, "log")))
	log := must(raft.NewLogCache(1024, store))
	snapshots := must(raft.NewFileSnapshotStore(directory, 1, io.Discard))
	transport := must(raft.NewTCPTransport(own, nil, 3, 10*time.Second, io.Discard))
	node := must(raft.NewRaft(config, &counter{}, log, store, snapshots, transport))
	var members raft.Configuration
	for _, address := range addresses {
		member := raft.Server{ID: raft.ServerID(address), Address: raft.ServerAddress(address)}
		members.Servers = append(members.Servers, member)
	}
	check(node.BootstrapCluster(members).Error())
	return node
}

func load(node *raft.Raft, inFlight int, seconds float64) {
	command := make([]byte, 100)
	byWriter := make([][]float64, inFlight)
	var writers sync.WaitGroup
	start := time.Now()
	for i := range byWriter {
		writers.Add(1)
		go func() {
			defer writers.Done()
			for sent := time.Now(); sent.Sub(start).Seconds() < seconds; sent = time.Now() {
				check(node.Apply(command, 0).Error())
				byWriter[i] = append(byWriter[i], 1000*time.Since(sent).Seconds())
			}
		}()
	}
	writers.Wait()
	elapsed := time.Since(start).Seconds()
	times := slices.Concat(byWriter...)
	slices.Sort(times)
	count := len(times)
	fmt.Printf("[%f, %f, %f]\n", float64(count)/elapsed, times[count/2], times[count*99/100])
}
