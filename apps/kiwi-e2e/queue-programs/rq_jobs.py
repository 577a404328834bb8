"""Pushes jobs for RQ with default settings."""

import os

from redis import Redis
from rq import Queue

from reports import produce, report

queue = Queue(connection=Redis.from_url(os.environ["REDIS_URL"]))
produce(lambda job: queue.enqueue(report, "completed", job, job_id=job))
