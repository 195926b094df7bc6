import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Member, type MemberId, TransferError } from '@conclave/member';
import { type GracefulStopOptions, prepareToStop } from './graceful-stop.ts';

const [own, second, third] = [1, 2, 3] as MemberId[] as [MemberId, MemberId, MemberId];
const longMs = 2 ** 30;

class FakeMember {
  readonly raft: Member['raft'];
  readonly #transfer: () => Promise<void>;
  readonly stoppingPeers = new Set<MemberId | undefined>();
  transfers = 0;

  constructor(
    role: 'leader' | 'follower',
    transfer: () => Promise<void> = async () => {},
    voters = [own, second, third],
  ) {
    this.raft = { id: own, role, configuration: { voters } } as unknown as Member['raft'];
    this.#transfer = transfer;
  }

  announceStop(): void {}

  isStopping(peer?: MemberId): boolean {
    return this.stoppingPeers.has(peer);
  }

  async drain(): Promise<void> {}

  async transferLeadership(): Promise<void> {
    this.transfers++;
    await this.#transfer();
  }
}

function options(overrides: Partial<GracefulStopOptions> = {}): GracefulStopOptions {
  const log = { info: () => {} };
  return { isConnected: () => true, log, majorityWaitMs: longMs, transferTimeoutMs: longMs, ...overrides };
}

test('a stuck leadership transfer times out', { timeout: 10_000 }, async () => {
  const stuck = new FakeMember('leader', async () => new Promise(() => {}));
  await prepareToStop(stuck, options({ transferTimeoutMs: 20 }));
  assert.equal(stuck.transfers, 1);
});

test('a leader retries the transfer after transient errors only', {
  timeout: 10_000,
}, async () => {
  const failures = [new TransferError('target-behind'), new TransferError('target-unreachable')];
  const patient = new FakeMember('leader', async () => {
    const failure = failures.shift();
    if (failure !== undefined) throw failure;
  });
  await prepareToStop(patient, options());
  assert.equal(patient.transfers, 3);
  const alone = new FakeMember('leader', async () => Promise.reject(new TransferError('invalid-target')));
  await prepareToStop(alone, options());
  assert.equal(alone.transfers, 1);
});

test('a member that the majority depends on waits until another one is back', { timeout: 10_000 }, async () => {
  const connected = new Set([third]);
  let checks = 0;
  const isConnected = (peer: MemberId): boolean => {
    if (++checks === 10) connected.add(second);
    return connected.has(peer);
  };
  await prepareToStop(new FakeMember('follower'), options({ isConnected }));
  assert.equal(connected.size, 2);
  assert.ok(checks > 10, `${checks} checks`);
});

test('a member does not wait if the majority is already lost or can never survive its stop', {
  timeout: 10_000,
}, async () => {
  const isConnected = (): boolean => false;
  await prepareToStop(new FakeMember('follower'), options({ isConnected }));
  await prepareToStop(new FakeMember('follower', async () => {}, [own, second]), options());
  await prepareToStop(new FakeMember('follower', async () => {}, [own]), options({ isConnected }));
});

test('a member waits for a peer that is stopping, but not if the whole cluster is', { timeout: 10_000 }, async () => {
  const member = new FakeMember('follower');
  const lines: unknown[] = [];
  member.stoppingPeers.add(second);
  const stopping = prepareToStop(member, options({ log: { info: (line: unknown) => lines.push(line) } }));
  assert.equal(lines.length, 1, 'it logs that it waits');
  member.stoppingPeers.add(third);
  await stopping;
});

test('the wait for a majority ends after its time limit', { timeout: 10_000 }, async () => {
  const isConnected = (peer: MemberId): boolean => peer === third;
  await prepareToStop(new FakeMember('follower'), options({ isConnected, majorityWaitMs: 30 }));
});
