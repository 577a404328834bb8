// This program checks a history of registers with Porcupine:
//
//	check-history -timeout 1m history.json
//
// It stops with status 1 at the first key that is not linearizable, or that Porcupine cannot decide
// in time. Otherwise it prints how much it has checked.
package main

import (
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"maps"
	"os"
	"slices"
	"time"

	"github.com/anishathalye/porcupine"
)

func main() {
	log.SetFlags(0)
	timeout := flag.Duration("timeout", time.Minute, "the time limit for each key")
	flag.Parse()
	path := flag.Arg(0)
	histories, err := readByKey(path)
	if err != nil {
		log.Fatal(err)
	}
	checked := 0
	for _, key := range slices.Sorted(maps.Keys(histories)) {
		if err := check(histories[key], *timeout, path+".html"); err != nil {
			log.Fatalf("%s %v", key, err)
		}
		checked += len(histories[key])
	}
	fmt.Printf("keys=%d operations=%d\n", len(histories), checked)
}

// readByKey divides the history, which is linearizable exactly if that of each key is.
func readByKey(path string) (map[string][]porcupine.Operation, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	decoder := json.NewDecoder(file)
	// A renamed field would otherwise turn every reply into an unknown outcome, which always passes.
	decoder.DisallowUnknownFields()
	var operations []operation
	if err := decoder.Decode(&operations); err != nil {
		return nil, err
	}
	histories := map[string][]porcupine.Operation{}
	for _, op := range operations {
		histories[op.Key] = append(histories[op.Key], op.interval())
	}
	return histories, nil
}

func check(history []porcupine.Operation, timeout time.Duration, diagramPath string) error {
	result, info := porcupine.CheckOperationsVerbose(register, history, timeout)
	if result == porcupine.Ok {
		return nil
	}
	if result == porcupine.Unknown {
		return fmt.Errorf("is undecided after %v", timeout)
	}
	if err := porcupine.VisualizePath(register, info, diagramPath); err != nil {
		return fmt.Errorf("is not linearizable, and its diagram has failed: %w", err)
	}
	return fmt.Errorf("is not linearizable, as %s shows", diagramPath)
}
