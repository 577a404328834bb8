"""The usual XREAD loop of redis-py: read_feed.py STREAM ID PORT. It prints each record."""

import sys
import time

import redis

stream, last_id, port = sys.argv[1:]
client = redis.Redis(host="127.0.0.1", port=int(port), decode_responses=True)

while True:
    try:
        for _, records in client.xread({stream: last_id}, count=100, block=2000):
            for last_id, fields in records:
                print(last_id, fields["key"], fields["value"])
            sys.stdout.flush()
    except redis.RedisError as error:
        print(error, file=sys.stderr, flush=True)
        time.sleep(0.1)
