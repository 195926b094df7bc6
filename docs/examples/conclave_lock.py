"""Holds a Conclave lock over HTTP, with the standard library alone. See docs/guides/http.md.

Usage: python3 conclave_lock.py [URL ...]

Like the SDK, it reads $CONCLAVE_CA and $CONCLAVE_NAMESPACE, and without URLs $CONCLAVE_ENDPOINTS and $CONCLAVE_TOKEN or
$CONCLAVE_TOKEN_FILE.
"""

import contextlib
import http.client
import json
import math
import os
import pathlib
import re
import ssl
import sys
import threading
import time
import urllib.error
import urllib.parse
import urllib.request

LOCAL_URLS = ["http://127.0.0.1:7401", "http://127.0.0.1:7402", "http://127.0.0.1:7403"]


def now():
    """Returns monotonic seconds. On Linux, they include the time that the machine was suspended."""
    return time.clock_gettime(time.CLOCK_BOOTTIME) if hasattr(time, "CLOCK_BOOTTIME") else time.monotonic()


class Refused(Exception):
    """The cluster refused a request. `code` says why."""

    def __init__(self, code, message):
        super().__init__(f"{code}: {message}")
        self.code = code


class Conclave:
    def __init__(self, urls=None, token=None, namespace=None):
        env = os.environ.get
        token_file = None
        # The environment's token is for the environment's cluster, so other URLs do not receive it.
        if not urls:
            urls = env("CONCLAVE_ENDPOINTS", "").replace(",", " ").split()
            token, token_file = token or env("CONCLAVE_TOKEN"), env("CONCLAVE_TOKEN_FILE")
        if not urls and (token or token_file):
            raise ValueError("a token is not sent to the default endpoints: set $CONCLAVE_ENDPOINTS")
        # An empty value usually comes from an unset variable in a template, and would mix the locks of applications.
        if namespace is None and env("CONCLAVE_NAMESPACE") == "":
            raise ValueError("$CONCLAVE_NAMESPACE must not be empty: give it a value or unset it")
        self.namespace = env("CONCLAVE_NAMESPACE", "") if namespace is None else namespace
        self.urls = [re.sub("^ws", "http", url.rstrip("/")) for url in urls or LOCAL_URLS]
        self.tls = ssl.create_default_context(cafile=env("CONCLAVE_CA") or None)
        # The file is read for each call, because its token may be rotated.
        self.read_token = lambda: token or (token_file and pathlib.Path(token_file).read_text().strip())

    def key_path(self, key):
        """Returns the path of a key in the namespace, for `call`."""
        return "/v1/keys/" + urllib.parse.quote(self.namespace + key, safe="")

    def call(self, method, path, body=None, headers=None, attempt_s=5.0, deadline=None):
        """Tries the members in turn. Returns the response, and the time at which the successful attempt was sent."""
        deadline = now() + 30 if deadline is None else deadline
        data = None if body is None else json.dumps(body).encode()
        # All attempts share one key, so a write is applied once even if a response is lost.
        headers = {"Content-Type": "application/json", "Idempotency-Key": os.urandom(16).hex(), **(headers or {})}
        if token := self.read_token():
            headers["Authorization"] = f"Bearer {token}"
        failure = "no time was left"
        while (sent := now()) < deadline:
            urls = self.urls
            request = urllib.request.Request(urls[0] + path, data, headers, method=method)
            try:
                try:
                    with urllib.request.urlopen(request, timeout=attempt_s, context=self.tls) as response:
                        return json.load(response), sent
                except urllib.error.HTTPError as error:
                    if error.code < 500:
                        is_json = error.headers.get_content_type() == "application/json"
                        refusal = json.load(error) if is_json else {"error": error.code, "message": error.read()}
                        raise Refused(refusal["error"], refusal["message"]) from None
                    raise
            except (OSError, http.client.HTTPException, ValueError) as error:
                failure = f"{urls[0]}: {error}"
            self.urls = urls[1:] + urls[:1]
            time.sleep(0.05)
        raise TimeoutError(f"no member answered {method} {path} ({failure})")

    @contextlib.contextmanager
    def lock(self, name, ttl_s=15.0, wait_s=60.0, mode="exclusive"):
        """Holds a lock in a session of its own. Raises TimeoutError if it is not granted within about `wait_s`.

        With `wait_s=0`, it tries once. However short `wait_s` is, each request gets one TTL to reach a member. If the
        session expires during the wait, as in a long outage, a new one joins the end of the queue.
        """
        deadline = now() + wait_s
        labels = {"program": os.path.basename(sys.argv[0]), "pid": str(os.getpid())}
        body = {"ttlMs": round(ttl_s * 1000), "metadata": labels}
        while True:
            until = max(deadline, now() + ttl_s)
            session, _ = self.call("POST", "/v1/session", body, attempt_s=ttl_s / 3, deadline=until)
            lock = Lock(self, name, session)
            try:
                if lock._acquire(mode, deadline):
                    threading.Thread(target=lock._keep_alive, daemon=True).start()
                    yield lock
                    return
            finally:
                lock._close()
            if now() >= deadline:
                raise TimeoutError(f"lock {lock.name} was not granted in time")


class Lock:
    def __init__(self, conclave, name, session):
        self.name = conclave.namespace + name
        self.session = session["id"]
        self.fence = None
        self._conclave = conclave
        self._headers = {"Conclave-Session": session["secret"]}
        self._ttl_s = session["ttlMs"] / 1000
        self._valid_until = 0.0
        self._ended = threading.Event()

    @property
    def is_held(self):
        """Check this before each step. It uses only the clock, so it also works while the network is down."""
        return not self._ended.is_set() and now() < self._valid_until

    def _confirm(self, sent):
        # The cluster counts from when the request arrived, which is later. The margin covers clock drift.
        self._valid_until = sent + self._ttl_s * 0.99 - 0.02

    def _call(self, method, path, body, deadline):
        return self._conclave.call(method, path, body, self._headers, self._ttl_s / 3, deadline)

    def _acquire(self, mode, deadline):
        """Returns False if the session or the grant has ended before it could be used."""
        # Each repetition keeps the place in the queue and renews the session.
        path = "/v1/locks/" + urllib.parse.quote(self.name, safe="")
        while True:
            wait_s = max(0, min(self._ttl_s / 5, deadline - now()))
            body = {"sequence": 1, "mode": mode, "waitMs": math.ceil(wait_s * 1000)}
            try:
                granted, sent = self._call("PUT", path, body, max(deadline, now() + self._ttl_s))
                self.fence = granted["fence"]
                self._confirm(sent)
            except Refused as refusal:
                if refusal.code in ("SESSION_EXPIRED", "ENDED"):
                    return False
                if refusal.code not in ("QUEUED", "LOCKED"):
                    raise
            if self.is_held:
                return True
            if now() >= deadline:
                raise TimeoutError(f"lock {self.name} was not granted in time")

    def _keep_alive(self):
        try:
            # Renew when a quarter of the TTL is used up, which leaves time to try other members.
            while not self._ended.wait(self._valid_until - self._ttl_s * 0.75 - now()):
                _, sent = self._call("POST", "/v1/session/keepalive", {"holds": [1]}, self._valid_until)
                if not self.is_held:
                    break  # A lock that was reported as lost stays lost.
                self._confirm(sent)
        except (Refused, TimeoutError):
            pass
        self._ended.set()

    def _close(self):
        self._ended.set()
        # If this fails, the session expires.
        with contextlib.suppress(Refused, TimeoutError):
            self._call("DELETE", "/v1/session", None, now() + self._ttl_s)


if __name__ == "__main__":
    conclave = Conclave(sys.argv[1:])
    with conclave.lock("invoices") as lock:
        for invoice in range(1, 4):
            if not lock.is_held:
                sys.exit("lost the lock")
            # The guard rejects the write if this process pauses here and loses the lock.
            write = {"value": "sent", "lock": lock.name, "fence": lock.fence}
            conclave.call("PUT", conclave.key_path(f"invoices/{invoice}"), write)
            print(f"sent invoice {invoice} with fence {lock.fence}")
