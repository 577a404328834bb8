"""Finds the true neighbours with faiss, and times its exact search on one thread.

Usage: exact.py DOCUMENTS QUERIES TIMED STRIDE... It reads the vectors of documents and queries from
its input. A stride of n keeps every nth document, as the benchmark's filters do.
"""
import json
import statistics
import sys
import time

import faiss
import numpy

DIMENSIONS, NEIGHBOURS, ROUNDS = 384, 10, 3


def index_of(vectors):
    index = faiss.IndexFlatIP(DIMENSIONS)
    index.add(vectors)
    return index


def seconds_per_query(index, queries):
    begin = time.process_time()
    for query in queries:
        index.search(query[None], NEIGHBOURS)
    return (time.process_time() - begin) / len(queries)


def main(documents, queries, timed, *strides):
    faiss.omp_set_num_threads(1)
    vectors = numpy.empty((documents + queries, DIMENSIONS), "<f4")
    sys.stdin.buffer.readinto(vectors)
    data, asked = vectors[:documents], vectors[documents:]
    truths = {}
    for stride in strides:
        index = index_of(data[::stride])
        found = stride * index.search(asked, min(NEIGHBOURS, index.ntotal))[1]
        truths[stride] = found.tolist()
        if stride == 1:
            times = [seconds_per_query(index, asked[:timed]) for _ in range(ROUNDS)]
    ms = 1000 * statistics.median(times)
    json.dump({"version": faiss.__version__, "ms": ms, "truths": truths}, sys.stdout)


main(*map(int, sys.argv[1:]))
