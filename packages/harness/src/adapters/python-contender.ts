// Runs contender.py, and lets it use the same fenced resource and history as the contenders in this process. It reports
// each hold after its end, so it can be killed at any time: the checkers then never learn of the last hold.
import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';
import type { HistoryRecord } from '../history/record.ts';
import type { HistoryRecorder } from '../history/recorder.ts';
import { Child } from '../processes/child.ts';
import { type ContenderOptions, FencedResource } from '../workers/lock-contender.ts';

type Options = Required<Omit<ContenderOptions, 'ca' | 'pace'>>;

const pollMs = 100;
const environment = { PYTHONPATH: join(import.meta.dirname, '../../../../docs/examples'), no_proxy: '*' };

export class PythonContender {
  readonly name: string;
  readonly #recorder: HistoryRecorder;
  readonly #options: Options;
  #holds = 0;

  constructor(recorder: HistoryRecorder, options: Options) {
    this.name = options.name;
    this.#recorder = recorder;
    this.#options = options;
  }

  /** Number of holds that the process has reported. */
  get holds(): number {
    return this.#holds;
  }

  async run(stopping: AbortSignal): Promise<void> {
    const { endpoints, lock, name, ttlMs } = this.#options;
    const harness = createServer((request, response) => {
      this.#handle(request).then(
        (result) => response.end(JSON.stringify(result)),
        (error: unknown) => response.writeHead(500).end(String(error)),
      );
    });
    await once(harness.listen(0, '127.0.0.1'), 'listening');
    try {
      const hosts = [
        `127.0.0.1:${(harness.address() as AddressInfo).port}`,
        ...endpoints.map((url) => new URL(url).host),
      ];
      const args = [name, lock, `${ttlMs}`, ...hosts.map((host) => `http://${host}`)];
      const script = join(import.meta.dirname, 'contender.py');
      await using child = new Child(['-B', script, ...args], { program: 'python3', env: environment });
      while (!stopping.aborted) {
        if (child.end !== undefined) throw new Error(`${name} exited\n${child.output()}`);
        await pause(pollMs);
      }
    } finally {
      harness.close().closeAllConnections();
    }
  }

  async #handle(request: IncomingMessage): Promise<object> {
    const body = await json(request);
    if (request.url === '/use') return FencedResource.of(this.#recorder, this.#options.lock).use(body as number);
    for (const record of body as HistoryRecord[]) this.#recorder.append(record);
    this.#holds++;
    return {};
  }
}
