"""The cluster client of redis-py pushes 10,000 numbers in pipelines: once.py LIST PORT..."""

import sys
import time

from redis.cluster import ClusterNode, RedisCluster

key, *ports = sys.argv[1:]
client = RedisCluster(startup_nodes=[ClusterNode("127.0.0.1", int(port)) for port in ports])

for first in range(0, 10_000, 100):
    while True:
        try:
            pipeline = client.pipeline()
            for number in range(first, first + 100):
                pipeline.execute_command("EVAL", "ONCE", 1, key, f"p{number}", "RPUSH", key, number)
            pipeline.execute()
            break
        except Exception as error:
            print(repr(error), file=sys.stderr)
            time.sleep(0.1)
    time.sleep(0.1)

for _ in range(2):
    transaction = client.pipeline(transaction=True)
    transaction.execute_command("EVAL", "ONCE", 1, key, "p")
    transaction.rpush(key, 10_000).execute()
