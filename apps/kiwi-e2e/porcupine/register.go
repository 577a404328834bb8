package main

import (
	"fmt"
	"math"

	"github.com/anishathalye/porcupine"
)

// An operation is the JSON form of Operation in src/soak/workloads/registers/history.ts.
type operation struct {
	Client  int
	Key     string
	Kind    string
	Written string
	Began   int64
	// Reply is nil if the outcome is unknown.
	Reply *struct {
		Ended int64
		Read  string
	}
}

// register specifies one key. Its state is the value, which is empty while the key is missing.
var register = porcupine.Model{
	Init: func() any { return "" },
	Step: func(state, input, _ any) (bool, any) {
		op := input.(operation)
		isLegal := op.Kind == "set" || op.Reply == nil || op.Reply.Read == state
		if op.Kind == "get" {
			return isLegal, state
		}
		return isLegal, op.Written
	},
	DescribeOperation: func(input, _ any) string {
		op := input.(operation)
		if op.Reply == nil {
			return fmt.Sprintf("%s(%s): unknown", op.Kind, op.Written)
		}
		return fmt.Sprintf("%s(%s): %q", op.Kind, op.Written, op.Reply.Read)
	},
}

// interval leaves an operation with an unknown outcome open forever. It can then take effect at any
// time after it began, or after all others, which is the same as never.
func (op operation) interval() porcupine.Operation {
	ended := int64(math.MaxInt64)
	if op.Reply != nil {
		ended = op.Reply.Ended
	}
	return porcupine.Operation{ClientId: op.Client, Input: op, Call: op.Began, Return: ended}
}
