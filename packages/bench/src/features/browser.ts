import { openBrowser } from '@conclave/harness/processes/browser';
import { sum } from '../harness/statistics.ts';

type Chromium = Awaited<ReturnType<typeof openBrowser>>;
type Tab = Awaited<ReturnType<Chromium['newPage']>>;

/** A Chromium that starts when it is first needed. */
export class Browser implements AsyncDisposable {
  readonly #profile: string;
  #chromium: Chromium | undefined;

  constructor(profile: string) {
    this.#profile = profile;
  }

  async openTab(): Promise<Tab> {
    return (await this.#context()).newPage();
  }

  /** Returns the CPU time of the browser's live processes. */
  async readCpuMs(): Promise<number> {
    const session = await (await this.#context()).browser()!.newBrowserCDPSession();
    const { processInfo } = await session.send('SystemInfo.getProcessInfo');
    await session.detach();
    return 1_000 * sum(processInfo.map(({ cpuTime }) => cpuTime));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#chromium?.close();
  }

  async #context(): Promise<Chromium> {
    return (this.#chromium ??= await openBrowser(this.#profile));
  }
}
