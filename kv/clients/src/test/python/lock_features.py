"""Uses each method of redis-py's lock at the port in the first argument, in RESP2 and RESP3."""
import sys

import redis
from redis.exceptions import LockNotOwnedError

for protocol in (2, 3):
    client = redis.Redis("127.0.0.1", int(sys.argv[1]), protocol=protocol)
    expired = client.lock("py", timeout=0.2)
    assert expired.acquire()
    with client.lock("py", timeout=600) as held:
        assert held.owned() and not expired.owned()
        assert not client.lock("py").acquire(blocking=False)
        assert held.extend(600) and client.ttl("py") > 600
        client.script_flush()  # as after a change of leader
        assert held.reacquire() and client.ttl("py") <= 600
        try:
            expired.release()
            sys.exit("a former holder released the lock")
        except LockNotOwnedError:
            assert held.owned()
    assert not held.locked()
