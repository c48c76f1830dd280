"""Runs an RQ worker at one node, and adds jobs through Sentinel until stdin ends. Prints "added ID" and "done ID".

usage: rq_jobs.py QUEUE WORKER_PORT PORT...
"""
import itertools
import os
import select
import signal
import sys
import time

import redis
from redis.sentinel import Sentinel
from rq import Queue, Worker
from rq.job import Job

name, worker_port, *ports = sys.argv[1:]
at_worker = redis.Redis("127.0.0.1", int(worker_port))
worker = os.fork()
if worker == 0:
    Worker([name], connection=at_worker).work(logging_level="WARNING")
    sys.exit()

try:
    queue = Queue(name, connection=Sentinel([("127.0.0.1", int(port)) for port in ports]).master_for("mymaster"))
    added = {}
    for number in itertools.count():
        if select.select([sys.stdin], [], [], 0.1)[0]:
            break
        job_id = f"{name}-{number}"
        line = f"done {job_id}\n".encode()
        try:
            queue.enqueue("os.write", 1, line, job_id=job_id, result_ttl=-1)
        except redis.RedisError:
            continue  # not acknowledged
        added[job_id] = len(line)
        os.write(1, f"added {job_id}\n".encode())

    for job_id, written in added.items():
        job = Job.fetch(job_id, connection=at_worker)
        while not job.is_finished:
            assert os.waitpid(worker, os.WNOHANG) == (0, 0), "the worker has quit"
            time.sleep(0.05)
        assert [result.return_value for result in job.results()] == [written], job_id
    assert at_worker.type(f"rq:results:{job_id}") == b"stream"
finally:
    os.kill(worker, signal.SIGKILL)
