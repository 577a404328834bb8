// The cluster client of go-redis pushes numbers, with the arguments and the lines of push.py.
package main

import (
	"context"
	"fmt"
	"os"
	"strconv"
	"time"

	"github.com/redis/go-redis/v9"
)

func main() {
	prefix := os.Args[1]
	lists, err := strconv.Atoi(os.Args[2])
	if err != nil {
		panic(err)
	}
	options := redis.ClusterOptions{MaxRedirects: 16}
	for _, port := range os.Args[3:] {
		options.Addrs = append(options.Addrs, "127.0.0.1:"+port)
	}
	client := redis.NewClusterClient(&options)

	for number := 0; ; number++ {
		began, failure := time.Now(), ""
		if err := client.RPush(context.Background(), prefix+strconv.Itoa(number%lists), number).Err(); err != nil {
			failure = err.Error()
		}
		fmt.Println(number, began.UnixMilli(), time.Now().UnixMilli(), failure)
		time.Sleep(10 * time.Millisecond)
	}
}
