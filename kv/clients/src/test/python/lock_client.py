"""Answers the lines "lock PORT NAME MILLISECONDS" and "unlock" with the owner, an empty line, or "-" and an error."""
import functools
import sys

import redis
from redis.backoff import NoBackoff
from redis.retry import Retry


@functools.cache
def client(port):
    return redis.Redis("127.0.0.1", port, retry=Retry(NoBackoff(), 0))


lock = None
for line in sys.stdin:
    request, *arguments = line.split()
    answer = ""
    try:
        if request == "unlock":
            lock.release()
        else:
            port, name, lease = arguments
            lock = client(int(port)).lock(name, timeout=int(lease) / 1000)
            if lock.acquire(blocking=False):
                answer = lock.local.token.decode()
    except redis.RedisError as error:
        answer = f"-{error!r}"
    print(answer, flush=True)
