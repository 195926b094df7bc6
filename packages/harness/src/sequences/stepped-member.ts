// A member whose event loop takes one turn at a time, on command. A fault that needs input in one particular turn is
// then as easy to hit on a busy machine as on an idle one.
import { writeFileSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { createAuthority } from '@conclave/server/src/tls/certificates.ts';
import { MeasuredMember, type MemberOptions } from '../amplify/measured-member.ts';
import { waitTimeoutMs } from '../processes/process-cluster.ts';
import { temporaryDirectory } from '../processes/temporary-directory.ts';

export interface SteppedOptions extends Pick<MemberOptions, 'program' | 'nodeFlags'> {
  /** The executable that runs the member. Defaults to the current Node.js. */
  readonly node?: string | undefined;
  readonly hasClientCa: boolean;
}

/** Its message is what the member has printed. */
export class MemberFailure extends Error {
  override readonly name = 'MemberFailure';
}

/**
 * Runs in the member. After each turn, it responds with a line and blocks until the next command. Within a turn, each
 * reading of the clock adds a fixed time, so that the scheduler defers the same tasks on any machine.
 */
const stepper = `
  import { subscribe } from 'node:diagnostics_channel';
  import { readSync, writeSync } from 'node:fs';
  import { createServer } from 'node:net';
  const sockets = new Map();
  subscribe('net.server.socket', ({ socket }) => {
    if (/^127\\.[1-9]/.test(socket.remoteAddress)) sockets.set(socket.remoteAddress, new WeakRef(socket));
  });
  const listClosed = () => {
    gc();
    for (const [address, socket] of sockets) if (socket.deref() === undefined) sockets.delete(address);
    return JSON.stringify([...sockets.keys()].filter((address) => sockets.get(address).deref()?.destroyed));
  };
  createServer({ pauseOnConnect: true }, ({ _handle: handle }) => {
    handle.setBlocking(true);
    const command = Buffer.alloc(1);
    const realMs = performance.now.bind(performance);
    let nowMs = realMs();
    performance.now = () => (nowMs += 0.005);
    const step = () => {
      writeSync(handle.fd, (command[0] === 1 ? listClosed() : '') + '\\n');
      if (readSync(handle.fd, command) === 1) setImmediate(step);
      nowMs = Math.max(nowMs, realMs());
    };
    step();
  }).listen(process.env.STEPPER_SOCKET);`;
const commands = { turn: Buffer.of(0), listClosed: Buffer.of(1) };

/** Makes glibc overwrite each block that is freed, so that a later use is likely to crash at once. */
const poison = { MALLOC_PERTURB_: '165', GLIBC_TUNABLES: 'glibc.malloc.tcache_count=0' };

export class SteppedMember implements AsyncDisposable {
  readonly process: MeasuredMember;
  readonly #control: Socket;
  #received = '';
  #onChange = (): void => {};

  private constructor(process: MeasuredMember, control: Socket) {
    this.process = process;
    this.#control = control;
    control.setEncoding('latin1').setTimeout(waitTimeoutMs, () => control.destroy());
    control.on('error', () => {}).on('close', () => this.#onChange());
    control.on('data', (text: string) => {
      this.#received += text;
      this.#onChange();
    });
  }

  static async start({ hasClientCa, node, nodeFlags = [], program }: SteppedOptions): Promise<SteppedMember> {
    using directory = temporaryDirectory();
    const [socket, ca] = [join(directory.path, 'stepper'), join(directory.path, 'ca.pem')];
    writeFileSync(ca, (await createAuthority('clients', 1)).cert);
    const process = await MeasuredMember.start({
      program,
      nodeFlags: [...nodeFlags, `--import=data:text/javascript,${encodeURIComponent(stepper)}`],
      flags: ['--log-level=error', ...(hasClientCa ? [`--etcd-client-ca=${ca}`] : [])],
      process: { env: { ...poison, STEPPER_SOCKET: socket }, ...(node !== undefined && { program: node }) },
    });
    // The search reports an exit itself.
    process.child.expectExit();
    const member = new SteppedMember(process, connect(socket));
    await member.#nextLine();
    return member;
  }

  /** Lets both ends handle their input. Throws `MemberFailure` if the member exits, hangs or logs an error. */
  async turn(): Promise<void> {
    this.#control.write(commands.turn);
    await this.#nextLine();
    await nextTurn();
  }

  /** Returns the client address of each closed socket that survives a garbage collection. */
  async listClosed(): Promise<string[]> {
    this.#control.write(commands.listClosed);
    return JSON.parse(await this.#nextLine()) as string[];
  }

  async #nextLine(): Promise<string> {
    while (!this.#received.endsWith('\n') && !this.#control.destroyed)
      await new Promise<void>((resolve) => (this.#onChange = resolve));
    const { child } = this.process;
    if (!this.#control.destroyed && child.lines.length === 0) {
      const line = this.#received;
      this.#received = '';
      return line;
    }
    const end = await child.waitForExit(1_000).catch(() => null);
    const state = end === null ? 'hung or logged an error' : `exited with ${end.signal ?? end.code}`;
    throw new MemberFailure([`the member ${state}`, ...child.lines.slice(0, 20).map(({ text }) => text)].join('\n  '));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#control.destroy();
    await this.process[Symbol.asyncDispose]();
  }
}
