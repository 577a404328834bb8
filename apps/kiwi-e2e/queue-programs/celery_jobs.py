"""A Celery application with default settings. As a program, it pushes jobs."""

import os

from celery import Celery

from reports import produce, report

url = os.environ["REDIS_URL"]
app = Celery(broker=url, backend=url)


@app.task(name="run")
def run(job):
    report("completed", job)


if __name__ == "__main__":
    produce(run.delay)
