// The cluster client of go-redis pushes numbers as once.py does.
package main

import (
	"context"
	"fmt"
	"os"
	"time"

	"github.com/redis/go-redis/v9"
)

func main() {
	ctx, key := context.Background(), os.Args[1]
	options := redis.ClusterOptions{MaxRedirects: 16}
	for _, port := range os.Args[2:] {
		options.Addrs = append(options.Addrs, "127.0.0.1:"+port)
	}
	client := redis.NewClusterClient(&options)

	for first := 0; first < 10_000; time.Sleep(100 * time.Millisecond) {
		pipeline := client.Pipeline()
		for number := first; number < first+100; number++ {
			pipeline.Eval(ctx, "ONCE", []string{key}, fmt.Sprint("g", number), "RPUSH", key, number)
		}
		if _, err := pipeline.Exec(ctx); err != nil {
			fmt.Fprintln(os.Stderr, err)
		} else {
			first += 100
		}
	}

	for attempt := 0; attempt < 2; attempt++ {
		transaction := client.TxPipeline()
		transaction.Eval(ctx, "ONCE", []string{key}, "g")
		transaction.RPush(ctx, key, 10_000)
		if _, err := transaction.Exec(ctx); err != nil {
			panic(err)
		}
	}
}
