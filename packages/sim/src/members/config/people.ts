import type { Client, ConclaveErrorCode, TxnStep, WriteOptions } from '@conclave/client';
import { perform } from '@conclave/client/internal';
import { approveRelease, deleteConfig, inspectRelease, type Policy, setConfigs, updatePolicy } from '@conclave/config';
import { undoLiveRelease, undoRelease } from '@conclave/config/internal';
import type { Random } from '@conclave/member/in-memory';
import { Violation } from '../../violation.ts';
import { setRoles } from '../access/rules-admin.ts';
import { expectedError } from '../calls.ts';
import type { ClientProcess } from '../client-process.ts';
import type { MemberObserver } from '../observer.ts';
import type { AppliedCommand } from '../oracle.ts';
import type { ConfigSettings } from '../settings.ts';
import { forgeTransition } from './forgery.ts';
import { type ConfigHistory, documentKey, isOpen, policyKey } from './history.ts';
import { callPrefix } from './invariants/reviewed-writes.ts';
import type { ConfigObserver } from './observer.ts';
import { editors, reviewer } from './principals.ts';
import type { Values } from './values.ts';

interface World {
  readonly settings: ConfigSettings;
  readonly random: Random;
  readonly history: ConfigHistory;
  readonly values: Values;
  readonly observers: readonly ConfigObserver[];
}

interface Call {
  readonly client: ClientProcess;
  readonly sdk: Client;
  /** The document to act on. */
  readonly name: string;
  readonly options: WriteOptions;
}

/** Resolves with whether it changed a document or a record. */
type Action = (call: Call) => Promise<boolean>;

const refusals: readonly ConclaveErrorCode[] = ['POLICY_VIOLATION', 'PERMISSION_DENIED', 'LIMIT_EXCEEDED', 'NOT_FOUND'];
const stepLists = [
  ['100%'],
  ['30%', '100%'],
  ['10%', '60%', '100%'],
  ['tier=canary', '100%'],
  ['tier=canary', '50%', '100%'],
];

/** The owner and the editors of the documents. They make proper changes, and try every way around the rules. */
export class People implements MemberObserver {
  readonly name = 'people';
  readonly #clients: readonly ClientProcess[];
  readonly #world: World;
  /** Most policies share these settings, so that documents can share a release. */
  readonly #usualPolicy: Policy;
  #calls = 0;
  #isStopped = false;
  /** Number of calls in flight. */
  pending = 0;

  constructor(owner: ClientProcess, editorClients: readonly ClientProcess[], world: World) {
    this.#world = world;
    this.#clients = [owner, ...editorClients];
    this.#usualPolicy = this.#randomPolicy();
    const ownerActions = this.#mix([
      [6, async (call) => this.#changePolicy(call)],
      [4, async (call) => this.#set(call, false)],
      [2, async (call) => this.#changeRole(call)],
      [3, async (call) => this.#set(call, true)],
      [1, async (call) => this.#deleteRange(call)],
      [1, async (call) => this.#remove(call)],
    ]);
    const editorActions = this.#mix([
      [16, async (call) => this.#set(call, false)],
      [16, async (call) => this.#approve(call)],
      [8, async (call) => this.#forge(call)],
      [2, async (call) => this.#writeDirectly(call)],
      [1, async (call) => this.#putWithLease(call)],
      [1, async (call) => this.#deleteRange(call)],
      [3, async (call) => this.#rollBack(call)],
    ]);
    owner.process.spawn(async () => {
      const create: Action = async (call) => this.#create(call);
      const isEmpty = (): boolean => world.history.stableStates.length === 0;
      while (isEmpty() && !this.#isStopped) await this.#call(owner, create);
      await this.#work(owner, ownerActions);
    });
    for (const editor of editorClients) editor.process.spawn(async () => this.#work(editor, editorActions));
  }

  stop(): void {
    this.#isStopped = true;
  }

  onApply({ command }: AppliedCommand): void {
    const { random, settings } = this.#world;
    if (this.#isStopped || !command?.review || !random.chance(settings.lostResponseShare)) return;
    for (const client of this.#clients) if (client.name === command.author) client.loseConnections();
  }

  /** Returns a list to pick from. Each run skews the weights, because a frequent action can mask the bugs of others. */
  #mix(weighted: readonly (readonly [weight: number, action: Action])[]): Action[] {
    return weighted.flatMap(([weight, action], i) => {
      const factor = i < 2 ? 1 : this.#world.random.pick([0, 1, 1, 3]);
      return Array.from({ length: weight * factor }, () => action);
    });
  }

  async #work(client: ClientProcess, actions: readonly Action[]): Promise<void> {
    const { random, settings } = this.#world;
    for (;;) {
      await client.process.sleep(random.exponential(settings.actEveryMs));
      if (this.#isStopped) return;
      await this.#call(client, random.pick(actions));
    }
  }

  async #call(client: ClientProcess, action: Action): Promise<void> {
    const { observers, random, settings } = this.#world;
    const reason = callPrefix + ++this.#calls;
    const options = { reason, timeoutMs: random.chance(0.1) ? random.between(0, 200) : 3_000 };
    this.pending++;
    try {
      const isApplied = await action({
        client,
        sdk: await client.client(),
        name: random.pick(settings.documents),
        options,
      });
      for (const observer of observers) observer.onOutcome?.(reason, isApplied ? 'applied' : 'not-applied');
    } catch (error) {
      if (error instanceof Violation) throw error;
      const { outcome } = expectedError(client, error, `${reason} of ${client.name}`, refusals);
      if (outcome === 'not-applied') for (const observer of observers) observer.onOutcome?.(reason, outcome);
    } finally {
      this.pending--;
    }
  }

  #randomPolicy(): Policy {
    const { random } = this.#world;
    const rollout = {
      steps: random.pick(stepLists),
      bakeMs: random.pick([0, 100, 400]),
      maxFailedPercent: random.pick([0, 5, 34, 50]),
    };
    return { ...(random.chance(0.5) && { approval: reviewer }), ...(random.chance(0.85) && { rollout }) };
  }

  async #create({ options, sdk }: Call): Promise<boolean> {
    const { random, settings, values } = this.#world;
    const then = settings.documents.flatMap((name) => [
      { put: documentKey(name), value: values.safe() },
      { put: policyKey(name), value: JSON.stringify({ ...this.#usualPolicy, schema: values.schema(random) }) },
    ]);
    return (await sdk.txn({ then }, options)).ok;
  }

  async #changePolicy({ name, options, sdk }: Call): Promise<boolean> {
    const { random, values } = this.#world;
    const settings = random.chance(0.75) ? this.#usualPolicy : random.pick([{}, this.#randomPolicy()]);
    const policy = { ...settings, ...(random.chance(0.9) && { schema: values.schema(random) }) };
    await updatePolicy(sdk, name, () => policy, { ...options, initialText: values.safe() });
    return true;
  }

  /** Removes the policy, or the document with its release. */
  async #remove({ name, options, sdk }: Call): Promise<boolean> {
    if (this.#world.random.chance(0.5)) return (await deleteConfig(sdk, name, options)).deleted;
    return (await sdk.delete(policyKey(name), options)).deleted > 0;
  }

  async #changeRole({ sdk }: Call): Promise<boolean> {
    const { random } = this.#world;
    const change = setRoles(random.pick(editors.slice(1)), random.chance(0.5) ? ['editor', reviewer] : ['editor']);
    await perform(sdk, { type: 'rulesSet', changes: [change], ifIndex: null }, { timeoutMs: 3_000 });
    return false;
  }

  async #set({ name, options, sdk }: Call, force: boolean): Promise<boolean> {
    const { history, random, settings, values } = this.#world;
    const { record } = history.document(name);
    // Most ordinary writes wait for an open release, and most forced ones interrupt a rollout.
    if ((force ? record?.state !== 'rolling' : isOpen(record)) && random.chance(0.8)) return false;
    const names = settings.documents.filter((other) => other === name || random.chance(force ? 0.2 : 0.6));
    const changes = names.map((other) => ({ name: other, text: values.any() }));
    return (await setConfigs(sdk, changes, { ...options, force })).ok;
  }

  /** Authors and editors without the role try it too. */
  async #approve({ name, options, sdk }: Call): Promise<boolean> {
    const { history, observers, random } = this.#world;
    if (history.document(name).record?.state !== 'proposed' && random.chance(0.95)) return false;
    const status = await inspectRelease(sdk, name, { timeoutMs: 3_000 });
    if (status === null) return false;
    const result = await approveRelease(sdk, name, { ...options, ifRevision: status.revision });
    if (!result.ok) return false;
    const texts = new Map(status.documents.map(({ candidate, key }) => [key.slice(documentKey('').length), candidate]));
    for (const observer of observers) observer.onApproved?.(result.revision, texts);
    return true;
  }

  /** Spares most open releases, so that enough of them complete. */
  async #rollBack({ name, options, sdk }: Call): Promise<boolean> {
    const { history, random } = this.#world;
    const state = history.document(name).record?.state;
    if (state === 'rolled-back' || (state !== 'completed' && random.chance(0.1))) {
      const revision = history.get(documentKey(name))?.revision ?? 0;
      return (await undoLiveRelease(sdk, name, revision, options)).ok;
    }
    if (state !== 'completed' && random.chance(0.8)) return false;
    // `rollbackConfig` could propose an earlier value again, but the invariants identify a candidate by its text.
    return (await undoRelease(sdk, name, undefined, options)).ok;
  }

  async #forge({ client, name, options, sdk }: Call): Promise<boolean> {
    const { history, random } = this.#world;
    if (history.document(name).record?.state === 'rolled-back' && random.chance(0.7)) return false;
    return this.#transact(sdk, forgeTransition(client.name, name, this.#world), options);
  }

  async #writeDirectly({ name, options, sdk }: Call): Promise<boolean> {
    const { random, values } = this.#world;
    const key = documentKey(name);
    if (random.chance(0.2)) return this.#transact(sdk, [{ delete: key }], options);
    if (random.chance(0.5)) return this.#transact(sdk, [{ put: key, value: values.any() }], options);
    await sdk.put(key, values.any(), options);
    return true;
  }

  async #putWithLease({ client, name, options, sdk }: Call): Promise<boolean> {
    await sdk.put(documentKey(name), this.#world.values.safe(), { ...options, session: await client.session() });
    return true;
  }

  async #deleteRange({ options, sdk }: Call): Promise<boolean> {
    const prefix = this.#world.random.pick(['config/', 'conclave/release/', 'conclave/policy/']);
    return (await sdk.delete({ prefix }, options)).deleted > 0;
  }

  /** Hides some writes in the `else` branch. */
  async #transact(sdk: Client, steps: readonly TxnStep[], options: WriteOptions): Promise<boolean> {
    const never = { key: 'config/none', target: 'version', op: '>', value: 0 } as const;
    const request = this.#world.random.chance(0.3) ? { if: [never], then: [], else: steps } : { then: steps };
    const { results } = await sdk.txn<readonly TxnStep[], readonly TxnStep[]>(request, options);
    return results.some((result) => result === null || !('deleted' in result) || result.deleted > 0);
  }
}
