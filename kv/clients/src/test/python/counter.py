"""Increments the key on each line of stdin with redis-py, and prints the sum or the error.

usage: counter.py sentinel|node once|defaults PORT...
"""
import sys

import redis
from redis.backoff import NoBackoff
from redis.retry import Retry

discovery, retries, *ports = sys.argv[1:]
nodes = [("127.0.0.1", int(port)) for port in ports]
options = {"retry": Retry(NoBackoff(), 0)} if retries == "once" else {}
if discovery == "sentinel":
    client = redis.Sentinel(nodes, sentinel_kwargs=options).master_for("mymaster", **options)
else:
    client = redis.Redis(*nodes[0], **options)

for line in sys.stdin:
    try:
        print(client.incr(line.strip()), flush=True)
    except redis.RedisError as error:
        print(type(error).__name__, error, flush=True)
