#!/usr/bin/env python3
"""Replays recorded answers of Redis's query engine against an empty node on this machine.

FOLDER is `integration/compatibility` of valkey-io/valkey-search (commit cbad9d68). The script runs
its `data_sets.py`, which makes the documents. It needs Python 3.11 and no package.

    tools/search-answers/replay.py FOLDER text-search --port 6379
"""

import argparse
import collections
import gzip
import json
import pickle
import runpy
import socket
import sys
import types

BATCH = 200


class Refusal(str):
    """An error reply."""


class Connection:
    def __init__(self, port):
        self.socket = socket.create_connection(("127.0.0.1", port))
        self.input = self.socket.makefile("rb")

    def run(self, commands):
        def encode(command):
            parts = [it if isinstance(it, bytes) else str(it).encode() for it in command]
            return b"*%d\r\n" % len(parts) + b"".join(b"$%d\r\n%s\r\n" % (len(it), it) for it in parts)

        self.socket.sendall(b"".join(map(encode, commands)))
        return [self.reply() for _ in commands]

    def reply(self):
        line = self.input.readline()
        if not line:
            sys.exit("The node has closed the connection.")
        kind, text = line[:1], line[1:-2]
        if kind == b"-":
            return Refusal(text.decode(errors="replace"))
        if kind == b"+":
            return text
        number = int(text)
        if kind == b":":
            return number
        if number < 0:
            return None
        if kind == b"$":
            return self.input.read(number + 2)[:-2]
        return [self.reply() for _ in range(number)]


class DataUnpickler(pickle.Unpickler):
    """A pickle can run code through its classes, and the answers need none."""

    def find_class(self, module, name):
        raise pickle.UnpicklingError(f"the answers name the class {module}.{name}")


def recorded_answers(folder, name):
    with gzip.open(f"{folder}/{name}-answers.pickle.gz") as file:
        content = DataUnpickler(file).load()
    answers = content["answers"] if isinstance(content, dict) else content
    return [answer for answer in answers if not answer.get("excluded")]


def load(connection, data_sets, name, key_type, schema_type):
    if name in data_sets["TEXT_DATASETS"]:
        data = data_sets["compute_text_data_sets"](name, schema_type=schema_type)[name]
    else:
        data = data_sets["compute_data_sets"]()[name]
    commands = [["FLUSHALL"], *(it.split() for it in data[f"{key_type} creates"])]
    for key, fields in data[f"{key_type} sets"]:
        if key_type == "hash":
            commands.append(["HSET", key, *(it for pair in fields.items() for it in pair)])
        else:
            commands.append(["JSON.SET", key, "$", json.dumps(fields)])
    for command, reply in zip(commands, connection.run(commands)):
        if isinstance(reply, Refusal):
            sys.exit(f"{command} has failed: {reply}")


def plain(name, value):
    """A value without what Redis leaves to chance or to its processor."""
    if isinstance(value, list):
        return sorted(value, key=repr)
    if name == b"$":
        return json.dumps(json.loads(value), sort_keys=True)
    if name.endswith(b"_score"):
        # Redis rounds each step of a distance to 32 bits, so equal vectors are -2.4e-07 apart.
        return round(float(value), 5) + 0.0
    return b"nan" if value == b"-nan" else value


def fields_of(row):
    return sorted(((name, plain(name, value)) for name, value in zip(row[::2], row[1::2])), key=repr)


def comparable(command, reply):
    """What must be equal. The first number of FT.AGGREGATE is not its count of rows in Redis."""
    words = [it.upper() for it in command if isinstance(it, str)]
    if words[0] == "FT.AGGREGATE":
        total, rows = None, [fields_of(row) for row in reply[1:]]
    else:
        total, rows = reply[0], []
        for item in reply[1:]:
            if isinstance(item, list):
                rows[-1] = (rows[-1], fields_of(item))
            else:
                rows.append(item)
    return total, rows if "SORTBY" in words else sorted(rows, key=repr)


def judge(answer, reply):
    """The kind of the recorded answer, and whether the reply matches it."""
    if answer["exception"]:
        return "errors", isinstance(reply, Refusal)
    command, recorded = answer["cmd"], answer["result"]
    kind = "replies with rows" if len(recorded) > 1 else "empty replies"
    if isinstance(reply, Refusal):
        return kind, False
    return kind, comparable(command, reply) == comparable(command, recorded)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("folder")
    parser.add_argument("answers", choices=["text-search", "aggregate", "expr"])
    parser.add_argument("--port", type=int, required=True)
    parser.add_argument("--differences", help="a file for every difference, one line of JSON each")
    options = parser.parse_args()

    # The data sets import a client that they do not need for this.
    sys.modules["valkey"] = types.ModuleType("valkey")
    data_sets = runpy.run_path(f"{options.folder}/data_sets.py")
    groups = collections.defaultdict(list)
    for answer in recorded_answers(options.folder, options.answers):
        schema_type = answer.get("schema_type", "default")
        groups[answer["data_set_name"], answer["key_type"], schema_type].append(answer)

    connection = Connection(options.port)
    if connection.run([["DBSIZE"], ["FT._LIST"]]) != [0, []]:
        sys.exit("The node must be empty, because the replay deletes all its data.")
    counts = collections.defaultdict(collections.Counter)
    differences = []
    for group, answers in groups.items():
        load(connection, data_sets, *group)
        for start in range(0, len(answers), BATCH):
            batch = answers[start : start + BATCH]
            for answer, reply in zip(batch, connection.run([it["cmd"] for it in batch])):
                kind, matches = judge(answer, reply)
                counts[kind][matches] += 1
                if not matches:
                    recorded = "an error" if answer["exception"] else answer["result"]
                    differences.append({"data": group, "command": answer["cmd"], "recorded": recorded, "reply": reply})
    connection.run([["FLUSHALL"]])

    for kind, count in sorted(counts.items()):
        print(f"{kind}: {count[True]} of {count.total()} match ({count[True] / count.total():.2%})")
    if options.differences:
        with open(options.differences, "w", encoding="utf-8") as file:
            for difference in differences:
                print(json.dumps(difference, default=lambda it: it.decode("latin1")), file=file)


if __name__ == "__main__":
    main()
