"""The cluster client of redis-py pushes numbers: push.py PREFIX LISTS PORT...

Each line names a number, when its push began and ended in ms, and the error if there was one.
"""

import itertools
import sys
import time

from redis.cluster import ClusterNode, RedisCluster

prefix, lists, *ports = sys.argv[1:]
nodes = [ClusterNode("127.0.0.1", int(port)) for port in ports]
client = RedisCluster(startup_nodes=nodes)

for number in itertools.count():
    began, error = time.time(), ""
    try:
        client.rpush(f"{prefix}{number % int(lists)}", number)
    except Exception as raised:
        error = repr(raised)
    print(number, int(began * 1000), int(time.time() * 1000), error, flush=True)
    time.sleep(0.01)
