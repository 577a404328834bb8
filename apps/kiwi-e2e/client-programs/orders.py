"""Plain clients of redis-py, with default settings, follow orders: see src/clients/libraries.ts."""

import sys
import threading

import redis

clients = {}
printing = threading.Lock()


def queue(pipeline, steps):
    for step in steps:
        if step == "search":
            pipeline.execute_command("FT.SEARCH", "index", "word5")
        else:
            pipeline.incr(step)
    return pipeline


def follow(name, order, words):
    match order:
        case "connect":
            clients[name] = redis.Redis("127.0.0.1", int(words[0]))
            clients[name].ping()
        case "command":
            clients[name].incr(words[0])
        case "pipeline":
            queue(clients[name].pipeline(transaction=False), words).execute()
        case "transaction":
            queue(clients[name].pipeline(), words).execute()
        case "close":
            clients.pop(name).close()


def answer(name, order, *words):
    failure = ""
    try:
        follow(name, order, words)
    except Exception as error:
        failure = repr(error)
    with printing:
        print(name, failure, flush=True)


for line in sys.stdin:
    threading.Thread(target=answer, args=line.split(), daemon=True).start()
