import os
import sys
import time
import uuid

import redis

client = redis.Redis.from_url(os.environ.get("KIWI_URL", "redis://127.0.0.1:7379"))


def is_temporary(error):
    kinds = (redis.ConnectionError, redis.TimeoutError, redis.exceptions.ClusterDownError)
    codes = ("INDETERMINATE", "CLUSTERDOWN", "UNAVAILABLE")
    return isinstance(error, kinds) or str(error).startswith(codes)


def once(*command):
    """Retries with the same token, well within its TTL."""
    token = str(uuid.uuid4())
    end = time.monotonic() + 60
    while True:
        try:
            return client.execute_command("ONCE", token, *command)
        except redis.RedisError as error:
            if not is_temporary(error) or time.monotonic() > end:
                raise
            time.sleep(0.1)


account, rounds = sys.argv[1:]
for _ in range(int(rounds)):
    print(once("INCRBY", account, 30))
