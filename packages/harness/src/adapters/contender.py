"""Repeatedly holds a lock with the example from the HTTP guide. Started by python-contender.ts.

Usage: contender.py NAME LOCK TTL_MS HARNESS_URL MEMBER_URL...
"""

import itertools
import json
import random
import sys
import time
import urllib.request

from conclave_lock import Conclave, Refused, now

name, key, ttl_ms, harness, *members = sys.argv[1:]
ttl_s = int(ttl_ms) / 1000


def post(path, body):
    with urllib.request.urlopen(harness + path, json.dumps(body).encode()) as response:
        return json.load(response)


def record(op, hold, call_ns, **fields):
    return {"op": op, "client": hold["owner"], "key": key, "in": hold, "call_ns": call_ns, **fields}


def ok(out):
    return {"status": "ok", "out": out, "return_ns": time.monotonic_ns()}


def hold_once(conclave, owner):
    """Returns the history of one hold."""
    call_ns = time.monotonic_ns()
    with conclave.lock(key, ttl_s=ttl_s) as lock:
        hold = {"owner": owner, "token": lock.fence}
        history = [record("acquire", hold, call_ns, **ok({"token": lock.fence}))]
        # Some holds are long enough to need keepalives.
        end = now() + random.choice([0, 0, 0, ttl_s / 2])
        while True:
            call_ns = time.monotonic_ns()
            history.append(record("use", hold, call_ns, key=f"{key}'s resource", **ok(post("/use", lock.fence))))
            time.sleep(0.02)
            call_ns = time.monotonic_ns()
            if not lock.is_held:
                # `is_held` turned false at this time, even if the process was too slow to notice.
                lost_ns = min(call_ns, time.monotonic_ns() - round((now() - lock._valid_until) * 1e9))
                return history + [record("lost", hold, lost_ns), record("lapse", hold, lost_ns)]
            if now() >= end:
                # The example does not report whether the release succeeded.
                return history + [record("release", hold, call_ns, status="unknown")]


for attempt in itertools.count(1):
    try:
        post("/history", hold_once(Conclave(random.sample(members, len(members))), f"{name}/{attempt}"))
    except (Refused, TimeoutError) as error:
        print(error, flush=True)
        time.sleep(0.1)
