// Drives the system's Firefox over WebDriver BiDi. Playwright needs a patched build, which Debian does not have.
import { on, once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { WebSocket } from 'ws';
import { Child } from './child.ts';
import { programPath } from './requires.ts';
import { waitFor } from './wait-for.ts';

const timeoutMs = 120_000;
const pollMs = 200;

/** Firefox would spend CPU time on processes that no test needs. */
const disabledPreferences = [
  'browser.newtab.preload',
  'browser.newtabpage.enabled',
  'browser.preonboarding.enabled',
  'dom.ipc.processPrelaunch.enabled',
  'extensions.webextensions.remote',
  'network.process.enabled',
];

interface Reply {
  readonly id?: number;
  readonly result?: { readonly context?: string; readonly result?: { readonly value?: unknown } };
}

export interface FirefoxTab {
  /** Evaluates `expression` until it is truthy, even across redirects, and returns that primitive value. */
  until(expression: string): Promise<unknown>;
  /** Waits until the page shows this text. */
  expectText(text: string): Promise<void>;
  /** Clicks the button whose text includes `text`, as soon as there is one. */
  click(text: string): Promise<void>;
}

export class Firefox implements AsyncDisposable {
  readonly #child: Child;
  readonly #socket: WebSocket;
  #lastId = 0;

  private constructor(child: Child, socket: WebSocket) {
    this.#child = child;
    this.#socket = socket;
  }

  /** Starts a browser that accepts any certificate, and keeps its files in the directory `profile`. */
  static async start(profile: string): Promise<Firefox> {
    mkdirSync(profile, { recursive: true });
    writeFileSync(
      join(profile, 'user.js'),
      disabledPreferences.map((name) => `user_pref("${name}", false);\n`).join(''),
    );
    const flags = ['--headless', '--no-remote', '--profile', profile, '--remote-debugging-port', '0', 'about:blank'];
    const child = new Child(flags, { program: programPath('firefox') as string, env: { HOME: profile } });
    try {
      const line = await child.line(/^WebDriver BiDi listening on ws:/, timeoutMs);
      const socket = new WebSocket(`${line.slice(line.indexOf('ws:'))}/session`);
      await once(socket, 'open');
      const firefox = new Firefox(child, socket);
      await firefox.#send('session.new', { capabilities: { alwaysMatch: { acceptInsecureCerts: true } } });
      return firefox;
    } catch (error) {
      await child[Symbol.asyncDispose]();
      throw error;
    }
  }

  async open(url: string): Promise<FirefoxTab> {
    const context = (await this.#send('browsingContext.create', { type: 'tab' })).result?.context;
    await this.#send('browsingContext.navigate', { context, url, wait: 'none' });
    // The reply has no value if the expression throws, or if the page has been replaced meanwhile.
    const evaluate = async (expression: string): Promise<unknown> =>
      (await this.#send('script.evaluate', { expression, target: { context }, awaitPromise: false })).result?.result
        ?.value;
    const until = async (expression: string): Promise<unknown> =>
      waitFor(
        async () => (await evaluate(expression)) || null,
        timeoutMs,
        () => expression,
        pollMs,
      ).catch(async (cause: unknown) => {
        throw new Error(`the tab shows ${String(await evaluate('location.href + "\\n" + document.body.innerText'))}`, {
          cause,
        });
      });
    return {
      until,
      expectText: async (text) => void (await until(`document.body.innerText.includes(${JSON.stringify(text)})`)),
      click: async (text) => {
        const matches = `({ innerText }) => innerText.includes(${JSON.stringify(text)})`;
        await until(`[...document.querySelectorAll('button')].findLast(${matches}).click(), true`);
      },
    };
  }

  async #send(method: string, params: object): Promise<Reply> {
    const id = ++this.#lastId;
    const replies = on(this.#socket, 'message', { signal: AbortSignal.timeout(timeoutMs), close: ['close'] });
    const failure = (cause?: unknown): Error =>
      new Error(`Firefox did not reply to ${method}\n${this.#child.output()}`, { cause });
    if (this.#socket.readyState !== WebSocket.OPEN) throw failure();
    this.#socket.send(JSON.stringify({ id, method, params }));
    try {
      for await (const [data] of replies) {
        const reply = JSON.parse(String(data)) as Reply;
        if (reply.id === id) return reply;
      }
    } catch (error) {
      throw failure(error);
    }
    throw failure();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#socket.terminate();
    await this.#child[Symbol.asyncDispose]();
  }
}
