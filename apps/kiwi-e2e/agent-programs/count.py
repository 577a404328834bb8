"""A LangGraph program that counts, and saves a checkpoint and a memory for each step.

Each line of its input ends the present run as a crash would. A line with a URL begins a new run,
which knows nothing of the earlier ones. The runs report in lines of JSON.
"""

import hashlib
import json
import os
import signal
import sys
import time
from typing import TypedDict

from langgraph.checkpoint.redis import RedisSaver
from langgraph.graph import START, StateGraph
from langgraph.store.redis import RedisStore

CONFIG = {"configurable": {"thread_id": "counter"}, "recursion_limit": 1_000_000}
MEMORIES = ("counter", "memories")
ALL = 10_000


class State(TypedDict):
    count: int
    digest: str


def report(**facts):
    line = (json.dumps(facts) + "\n").encode()
    while line:
        line = line[os.write(1, line) :]


class ReportingSaver(RedisSaver):
    def put(self, config, checkpoint, *rest, **options):
        saved = super().put(config, checkpoint, *rest, **options)
        count = checkpoint["channel_values"].get("count")
        if count is not None:
            report(event="saved", id=checkpoint["id"], count=count)
        return saved


def graph_of(saver, store):
    def step(state):
        count = state["count"] + 1
        store.put(MEMORIES, str(count), {"count": count})
        report(event="remembered", count=count)
        time.sleep(0.15)
        digest = hashlib.sha256(f"{state['digest']}{count}".encode()).hexdigest()
        return {"count": count, "digest": digest}

    graph = StateGraph(State).add_node(step).add_edge(START, "step").add_edge("step", "step")
    return graph.compile(checkpointer=saver, store=store)


def run(url):
    with ReportingSaver.from_conn_string(url) as saver, RedisStore.from_conn_string(url) as store:
        saver.setup()
        store.setup()
        graph = graph_of(saver, store)
        latest = saver.get_tuple(CONFIG)
        values = latest.checkpoint["channel_values"] if latest else {}
        # Both lists are queries, and the latest checkpoint is a key.
        listed = [one.checkpoint["id"] for one in saver.list(CONFIG, limit=ALL)]
        memories = [one.value["count"] for one in store.search(MEMORIES, limit=ALL)]
        report(
            event="resumed",
            count=values.get("count", 0),
            digest=values.get("digest", ""),
            checkpoints=listed,
            memories=memories,
        )
        graph.invoke(None if latest else {"count": 0, "digest": ""}, CONFIG, durability="sync")


def described(error):
    """The libraries wrap the errors of the client, whose class says whether to try again."""
    cause = error.__cause__ or error.__context__
    return f"{type(error).__name__}: {error}" + (f" <- {described(cause)}" if cause else "")


def main():
    child = 0
    while True:
        line = sys.stdin.readline()
        if child:
            os.kill(child, signal.SIGKILL)
            os.waitpid(child, 0)
            report(event="stopped")
        if not line:
            return
        # A fork spares each run the seconds that the imports take.
        child = os.fork() if line.strip() else None
        if child == 0:
            try:
                run(line.strip())
            except Exception as error:
                report(event="failed", error=described(error))
            finally:
                os._exit(1)


main()
