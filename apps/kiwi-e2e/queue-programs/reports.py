"""Tells the soak what happens to each job."""

import itertools
import os
import time


def report(event, job, reason=""):
    # Celery replaces sys.stdout. One write also keeps the lines of several processes apart.
    os.write(1, f"{event} {job} {reason}\n".encode())


def produce(push):
    for number in itertools.count():
        job = f"{os.environ['JOB_PREFIX']}{number:07}"
        try:
            push(job)
            report("accepted", job)
        except Exception as error:
            report("refused", job, repr(error))
        time.sleep(int(os.environ["PAUSE_MS"]) / 1000)
