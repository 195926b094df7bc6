// Changes leadership and membership as an operator would. Other faults are active at the same time, so any command
// may fail. The methods then return null.
import { type Client, ConclaveError } from '@conclave/client';
import { transferLeadership } from '@conclave/client/admin';
import { perform } from '@conclave/client/internal';
import { conclave, runConclave } from '../../processes/conclave-program.ts';
import { type MemberAddress, type ProcessCluster, waitTimeoutMs } from '../../processes/process-cluster.ts';
import type { Injection } from './members.ts';

interface ListedMember {
  readonly id: number;
  readonly desiredRole: 'voter' | 'learner' | 'removed';
  readonly currentRole: string | null;
}

/** How far the cluster may grow beyond its initial size. */
const maxExtraMembers = 2;
const minVoters = 3;
const commandTimeoutMs = 15_000;
const replaceTimeoutMs = 60_000;
const listTimeoutMs = 5_000;
const transferTimeoutMs = 2_000;

export class ProcessOperator {
  readonly #cluster: ProcessCluster;
  readonly #client: Client;
  readonly #log: (line: string) => void;
  readonly #maxMembers: number;

  constructor(cluster: ProcessCluster, client: Client, log: (line: string) => void) {
    this.#cluster = cluster;
    this.#client = client;
    this.#log = log;
    this.#maxMembers = cluster.ids.length + maxExtraMembers;
  }

  async transferLeadership(id: number): Promise<Injection | null> {
    try {
      await transferLeadership(this.#client, id, { timeoutMs: transferTimeoutMs });
      return { detail: `to member ${id}` };
    } catch (error) {
      if (!ConclaveError.is(error)) throw error;
      this.#log(`transfer to member ${id} failed: ${error.message}`);
      return null;
    }
  }

  async add(role: 'voter' | 'learner'): Promise<Injection | null> {
    const members = await this.#listMembers();
    if (members === null || members.length >= this.#maxMembers) return null;
    const address = await this.#cluster.allocateAddress();
    const flags = role === 'learner' ? ['--learner'] : [];
    const id = await this.#join(address, await this.#runMemberCommand('add', address.urls, '--json', ...flags));
    return id === null ? null : { detail: `member ${id}` };
  }

  /** Promotes a learner, adding one first if there is none. */
  async promote(): Promise<Injection | null> {
    if ((await this.#findByRole('learner')).length === 0) await this.add('learner');
    const [learner] = await this.#findByRole('learner');
    return learner === undefined ? null : this.#change('promote', learner);
  }

  /** Removes the member if enough voters remain, and otherwise a learner. */
  async remove(preferred: number): Promise<Injection | null> {
    const voters = await this.#findByRole('voter');
    const [id] = voters.length > minVoters ? [preferred] : await this.#findByRole('learner');
    return id === undefined ? null : this.#change('remove', id);
  }

  async replace(id: number): Promise<Injection | null> {
    if ((await this.#listMembers()) === null) return null;
    const address = await this.#cluster.allocateAddress();
    const args = ['member', 'replace', `${id}`, address.urls, '--json', '--timeout', `${replaceTimeoutMs}ms`];
    // The command prints the join token and then keeps running until the new member has taken over.
    await using command = conclave(args, { env: this.#cluster.environment });
    const newId = await this.#join(address, await command.line(/token/, waitTimeoutMs).catch(() => null));
    if (newId !== null && (await command.waitForExit(replaceTimeoutMs)).code === 0) {
      return { detail: `member ${id} with member ${newId}` };
    }
    this.#log(command.output());
    return null;
  }

  /** Cleans up after membership changes. Returns true once every member has a process and its desired role. */
  async reconcile(): Promise<boolean> {
    const members = await this.#listMembers();
    if (members === null) return false;
    for (const id of this.#cluster.ids) {
      if (members.some((member) => member.id === id)) continue;
      this.#log(`stopping removed member ${id}`);
      await this.#cluster.discard(id);
    }
    const { ids } = this.#cluster;
    for (const { desiredRole, id } of members) {
      // The member was added, but the response with its token was lost, so it can never join.
      if (desiredRole !== 'removed' && !ids.includes(id)) await this.#change('remove', id);
    }
    return members.every(({ currentRole, desiredRole, id }) => currentRole === desiredRole && ids.includes(id));
  }

  /** Starts the member described by a command's JSON output. Releases the address if the command failed. */
  async #join(address: MemberAddress, output: string | null): Promise<number | null> {
    if (output === null) {
      await address.clientProxy?.[Symbol.asyncDispose]();
      await address.peerProxy?.[Symbol.asyncDispose]();
      return null;
    }
    const { id, token } = JSON.parse(output) as { readonly id: number; readonly token: string };
    this.#cluster.join(id, token, address);
    return id;
  }

  async #change(action: 'promote' | 'remove', id: number): Promise<Injection | null> {
    return (await this.#runMemberCommand(action, `${id}`)) === null ? null : { detail: `member ${id}` };
  }

  async #findByRole(role: 'voter' | 'learner'): Promise<number[]> {
    const members = (await this.#listMembers()) ?? [];
    return members.filter(({ desiredRole }) => desiredRole === role).map(({ id }) => id);
  }

  /** Includes members whose removal is still in progress. Returns null if the cluster is unavailable. */
  async #listMembers(): Promise<readonly ListedMember[] | null> {
    try {
      const table = await perform(this.#client, { type: 'members' }, { timeoutMs: listTimeoutMs });
      const status = await this.#client.status({ timeoutMs: listTimeoutMs });
      return table.members.flatMap(({ member: id, role: desiredRole }) => {
        const current = status.members.find((member) => member.id === id);
        if (desiredRole === 'removed' && current === undefined) return [];
        return [{ id, desiredRole, currentRole: current?.membership ?? null }];
      });
    } catch (error) {
      if (!ConclaveError.is(error)) throw error;
      return null;
    }
  }

  /** Returns the command's stdout, or null if it failed. */
  async #runMemberCommand(...args: readonly string[]): Promise<string | null> {
    const command = ['member', ...args, '--timeout', `${commandTimeoutMs}ms`];
    const { code, stderr, stdout } = await runConclave(command, { env: this.#cluster.environment });
    // The promotion of a learner that is still starting goes ahead later.
    if (code === 0 || stderr.includes('stays a learner')) return stdout;
    this.#log(`${command.join(' ')} exited with code ${code}: ${stderr}`);
    return null;
  }
}
