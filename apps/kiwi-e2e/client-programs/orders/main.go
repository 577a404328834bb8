// Plain clients of go-redis, with default settings, follow orders: see src/clients/libraries.ts.
package main

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"strings"
	"sync"

	"github.com/redis/go-redis/v9"
)

var (
	ctx     = context.Background()
	clients sync.Map
)

func send(pipeline redis.Pipeliner, steps []string) error {
	for _, step := range steps {
		if step == "search" {
			pipeline.FTSearch(ctx, "index", "word5")
		} else {
			pipeline.Incr(ctx, step)
		}
	}
	_, err := pipeline.Exec(ctx)
	return err
}

func follow(name, order string, words []string) error {
	if order == "connect" {
		clients.Store(name, redis.NewClient(&redis.Options{Addr: "127.0.0.1:" + words[0]}))
	}
	stored, _ := clients.Load(name)
	client := stored.(*redis.Client)
	switch order {
	case "connect":
		return client.Ping(ctx).Err()
	case "command":
		return client.Incr(ctx, words[0]).Err()
	case "pipeline":
		return send(client.Pipeline(), words)
	case "transaction":
		return send(client.TxPipeline(), words)
	default:
		return client.Close()
	}
}

func main() {
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		words := strings.Fields(lines.Text())
		go func() {
			failure := ""
			if err := follow(words[0], words[1], words[2:]); err != nil {
				failure = err.Error()
			}
			fmt.Println(words[0], failure)
		}()
	}
}
