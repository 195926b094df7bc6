// Promise P6 against real members: whatever one client does, the requests of others succeed within their default
// deadlines, the leader stays leader, and the memory of members stays bounded. `npm run bench -- hostile` reports
// the latencies.
import assert from 'node:assert/strict';
import type { Attack } from '@conclave/harness/attacks/attack';
import { Attacker } from '@conclave/harness/attacks/attacker';
import { findAttack } from '@conclave/harness/attacks/catalog';
import { expectEvidence } from '@conclave/harness/attacks/evidence';
import { OrdinaryClient } from '@conclave/harness/attacks/ordinary-client';
import { residentMemory } from '@conclave/harness/attacks/resident-memory';
import { attackDuring, fillStore, type TrialOptions } from '@conclave/harness/attacks/trial';
import { ProcessCluster } from '@conclave/harness/processes/process-cluster';

/** No member may exceed its memory budget. At rest it takes about 130 MB. */
const budgetMib = 512;
const maxBytes = budgetMib * 2 ** 20;
const maxRestingBytes = 230_000_000;
/** How long the ordinary client runs during each attack. */
const seconds = 1.5;

/** Starts a cluster with data for the attacks to read. */
export async function startTarget(): Promise<ProcessCluster> {
  // The election timeout is far above the delays of a busy machine, and far below those of a successful attack.
  const env = { CONCLAVE_MEMORY_BUDGET: `${budgetMib}MiB` };
  const cluster = await ProcessCluster.start({ heartbeatMs: 100, electionMs: 3_000, env, etcd: true });
  await fillStore(cluster);
  return cluster;
}

/** An attack that goes on until then would add its share to the keys that earlier attacks have left. */
function isRefusalForMemory(evidence: Attack['evidence'][number]): boolean {
  return 'received' in evidence && evidence.received.endsWith('NO_SPACE');
}

/** A cluster and an attacker that the tests of one file share. Both start with the first attack. */
export class AttackedCluster implements AsyncDisposable {
  #cluster: ProcessCluster | null = null;
  #attacker: Attacker | null = null;
  /** The attacker has used up its share of the state's memory, so its next attack would be rejected at once. */
  #hasUsedShare = false;

  /** Asserts that an attack reaches its target, that others are then served, and that no member is harmed. */
  async assertServesOthers(options: TrialOptions): Promise<void> {
    const attack = findAttack(options.attack);
    const cluster = await this.#restedCluster(attack.evidence.some(isRefusalForMemory));
    this.#attacker ??= await Attacker.start();
    const waitForEvidence = await expectEvidence(cluster, this.#attacker, attack);
    const visit = async () => {
      await waitForEvidence();
      return OrdinaryClient.visit(cluster.endpoints, seconds);
    };
    const { counts, elections, ended, peakBytes, result } = await attackDuring(cluster, this.#attacker, options, visit);
    this.#hasUsedShare = Object.keys(counts).some((label) => label.endsWith('NO_SPACE'));
    assert.deepEqual({ failures: result.failures, ended }, { failures: [], ended: [] });
    assert.equal(elections, 0, `there were ${elections} elections:\n${cluster.output()}`);
    assert.ok(peakBytes < maxBytes, `a member took ${peakBytes} bytes, the limit is ${maxBytes}`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#attacker?.[Symbol.dispose]();
    await this.#cluster?.[Symbol.asyncDispose]();
  }

  /** Processes keep freed memory for a while, and one attack must not count against the next. */
  async #restedCluster(mustBeEmpty: boolean): Promise<ProcessCluster> {
    const used = this.#cluster;
    const isRested = used?.ids.every((id) => residentMemory(used.member(id).pid).bytes < maxRestingBytes);
    if (used !== null && isRested && !this.#hasUsedShare && !mustBeEmpty) return used;
    await used?.[Symbol.asyncDispose]();
    this.#cluster = await startTarget();
    return this.#cluster;
  }
}
