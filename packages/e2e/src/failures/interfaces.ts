// The ways to hold a lock, each used as its guide says. All take the same environment, and report in the same words.
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { ConclaveError, connect } from '@conclave/client';
import { Child } from '@conclave/harness/processes/child';
import { conclave } from '@conclave/harness/processes/conclave-program';
import { root } from '@conclave/tooling/workspace';

/** A contender waits for the lock, and then works until it is told to stop. Any other text is an unexpected end. */
export interface Contender extends AsyncDisposable {
  readonly state: () => 'waiting' | 'working' | 'lost' | 'denied' | (string & {});
}

export interface Setting {
  readonly env: Readonly<Record<'CONCLAVE_ENDPOINTS' | 'CONCLAVE_TOKEN' | 'CONCLAVE_NAMESPACE', string>>;
  readonly name: string;
  readonly ttlMs: number;
}

/** Runs a contender in this process. `run` calls its second argument when it starts to work, and returns its end. */
function inProcess(run: (stop: AbortSignal, started: () => void) => Promise<string>): Contender {
  const stop = new AbortController();
  let state = 'waiting';
  const running = run(stop.signal, () => (state = 'working'))
    .catch(String)
    .then((end) => (state = end));
  return {
    state: () => state,
    [Symbol.asyncDispose]: async () => {
      stop.abort();
      await running;
    },
  };
}

/** The program prints `working`, and exits as the command line does. */
function inChild(child: Child): Contender {
  const ends: Readonly<Record<string, string>> = { 6: 'lost', 7: 'denied' };
  return {
    state: () => {
      if (child.end !== undefined) return ends[`${child.end.code}`] ?? child.output();
      return child.lines.some(({ text }) => text === 'working') ? 'working' : 'waiting';
    },
    [Symbol.asyncDispose]: async () => child[Symbol.asyncDispose](),
  };
}

function sdk({ env, name, ttlMs }: Setting): Contender {
  return inProcess(async (stop, started) => {
    const { CONCLAVE_ENDPOINTS: endpoints, CONCLAVE_NAMESPACE: namespace, CONCLAVE_TOKEN: credentials } = env;
    await using client = await connect({ endpoints: endpoints.split(','), credentials, namespace });
    try {
      const lock = await client.lock(name, { ttlMs, signal: stop });
      started();
      await delay(600_000, null, { signal: AbortSignal.any([stop, lock.signal]) }).catch(() => {});
      return 'lost';
    } catch (error) {
      return ConclaveError.is(error, 'PERMISSION_DENIED') ? 'denied' : String(error);
    }
  });
}

function commandLine({ env, name, ttlMs }: Setting): Contender {
  return inChild(conclave(['lock', name, `--ttl=${ttlMs}ms`, '--', 'sh', '-c', 'echo working; sleep 600'], { env }));
}

/** Sends the simplest requests that the API accepts. */
function http({ env, name, ttlMs }: Setting): Contender {
  const origins = env.CONCLAVE_ENDPOINTS.replaceAll('ws:', 'http:').split(',');
  /** Returns `null` if the request must be repeated, which then goes to the next member. */
  const send = async (method: string, path: string, body: object, secret = ''): Promise<Response | null> => {
    const headers = {
      authorization: `Bearer ${env.CONCLAVE_TOKEN}`,
      'content-type': 'application/json',
      ...(secret !== '' && { 'conclave-session': secret }),
    };
    const request = { method, headers, body: JSON.stringify(body), signal: AbortSignal.timeout(Math.ceil(ttlMs / 3)) };
    const response = await fetch(`${origins[0]}/v1/${path}`, request).catch(() => null);
    if (response !== null && response.status < 500) return response;
    origins.push(origins.shift()!);
    return delay(50, null);
  };
  return inProcess(async (stop, started) => {
    let secret = '';
    let sentMs = 0;
    for (let status: number | undefined = 410; status !== 200;) {
      stop.throwIfAborted();
      if (status === 403) return 'denied';
      if (status === 410 || status === 412) {
        const opened = await send('POST', 'session', { ttlMs });
        if (opened?.status === 403) return 'denied';
        if (opened === null) continue;
        ({ secret } = (await opened.json()) as { secret: string });
      }
      sentMs = performance.now();
      const acquire = { sequence: 1, waitMs: Math.ceil(ttlMs / 5) };
      status = (await send('PUT', `locks/${env.CONCLAVE_NAMESPACE}${name}`, acquire, secret))?.status;
    }
    started();
    for (let trustedMs = sentMs + 0.99 * ttlMs - 20; performance.now() < trustedMs;) {
      await delay(Math.max(0, trustedMs - 0.75 * ttlMs - performance.now()), null, { signal: stop });
      sentMs = performance.now();
      const response = await send('POST', 'session/keepalive', {}, secret);
      if (response?.ok === false) break;
      if (response !== null) trustedMs = sentMs + 0.99 * ttlMs - 20;
    }
    return 'lost';
  });
}

const pythonProgram = `
import sys, time
from conclave_lock import Conclave, Refused
try:
    with Conclave().lock(sys.argv[1], ttl_s=int(sys.argv[2]) / 1000, wait_s=600) as lock:
        print("working", flush=True)
        while lock.is_held:
            time.sleep(0.05)
    sys.exit(6)
except Refused as refusal:
    sys.exit(7 if refusal.code == "PERMISSION_DENIED" else str(refusal))`;

function python({ env, name, ttlMs }: Setting): Contender {
  const paths = { PYTHONPATH: join(root, 'docs/examples'), PYTHONDONTWRITEBYTECODE: '1' };
  return inChild(new Child(['-c', pythonProgram, name, `${ttlMs}`], { program: 'python3', env: { ...env, ...paths } }));
}

export const interfaces: Readonly<Record<string, (setting: Setting) => Contender>> = { sdk, commandLine, http, python };
