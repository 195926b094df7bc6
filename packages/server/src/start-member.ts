import type { EtcdApi } from '@conclave/etcd';
import {
  asError,
  type EnrollmentMethod,
  type HostEnvironment,
  Member,
  measureSpareMemory,
  QuarantineError,
  StateTooLargeError,
  ValueCache,
} from '@conclave/member';
import type { JoinKeys } from '@conclave/protocol';
import { loadJoinKeys } from '@conclave/protocol/join-keys';
import { hasMemberFile, quarantineDirectory, StorageError } from '@conclave/storage';
import type { Logger } from 'pino';
import { explainStateError } from './backup/state-errors.ts';
import { bounds } from './bounds.ts';
import { clientLiveness } from './clients/client-listener.ts';
import { ClientPorts } from './clients/client-ports.ts';
import { certificateOptions, checkScheme, isExposed, requiredAccess } from './config/exposure.ts';
import { type MemberIdentity, ownAddress, resolveIdentity } from './config/identity.ts';
import {
  describeNeededMemory,
  memoryBudget,
  memoryLimits,
  stateCapacity,
  storageBufferScale,
} from './config/memory-budget.ts';
import { listenAddresses, type MemberOptions, OptionError } from './config/options.ts';
import { parseAllowed } from './config/origin-policy.ts';
import { readRejoinSecret } from './config/secret-file.ts';
import { type DataDirectory, openDataDirectory } from './data-directory.ts';
import { createFenceSigner } from './fence-signer.ts';
import { prepareToStop } from './graceful-stop.ts';
import { hash, hmac } from './hashes.ts';
import { readWebFiles, type WebFile } from './http/web-files.ts';
import { fetchKeySet } from './jwt/fetch-key-set.ts';
import { JwtVerifier } from './jwt/jwt-verifier.ts';
import { ManagedConfig } from './managed-config.ts';
import { type ConnectionLimits, connectionLimits, descriptorLimit } from './net/connection-limits.ts';
import { signAsMember, verifyMemberSignature } from './peers/member-key.ts';
import { PeerDialer } from './peers/peer-dialer.ts';
import { PeerListener } from './peers/peer-listener.ts';
import { dialerOptions } from './peers/peer-tls.ts';
import { RosterWriter } from './repair/roster-writer.ts';
import { startOrRepair } from './repair/start-or-repair.ts';
import { clock, timers } from './system-time.ts';
import { AuditLog } from './telemetry/audit-log.ts';
import { HostProcess } from './telemetry/host-process.ts';
import { createLogger } from './telemetry/logger.ts';
import { ProcessMemory } from './telemetry/process-memory.ts';
import { scavengeBuffers } from './telemetry/scavenger.ts';
import { createSpanRecorder } from './telemetry/traces.ts';
import { checkCertificateFiles } from './tls/certificate-files.ts';
import { createNotifier } from './webhooks/create-notifier.ts';

/** A member that runs in this process. */
export interface RunningMember extends AsyncDisposable {
  readonly member: Member;
  readonly clientPort: number;
  readonly peerPort: number;
  /** Resolves after `stop`. Rejects if the member fails, and the process must then exit. */
  readonly stopped: Promise<void>;
  /** Responds to pending requests, waits for in-flight disk writes, and closes everything. Idempotent. */
  stop(): Promise<void>;
  /**
   * Like `stop`, but first transfers leadership and drains the clients. If stopping would cost the cluster its
   * majority, it also waits briefly for a restarting peer to return.
   */
  retire(): Promise<void>;
  /** Reads the certificate files now instead of within a minute. A problem raises an alarm. Never rejects. */
  reloadCertificate(): Promise<void>;
}

/**
 * Starts a member, creating its data directory on first use. Rejects with OptionError, StorageError, a system error
 * such as EADDRINUSE, or a fatal error of the member during startup. If the directory is damaged, it first waits for a
 * repair, which can take as long as the other members need to become healthy.
 */
export async function startMember(options: MemberOptions): Promise<RunningMember> {
  // These are loaded before any wait, because installing the next release deletes their files.
  const parts = {
    joinKeys: await loadJoinKeys(),
    dashboard: options.dashboard === undefined ? null : await readWebFiles(options.dashboard),
    // Most members never need protobufjs and node:http2, which take time and memory to load.
    adapter: options.etcd === true ? await import('@conclave/etcd') : null,
  };
  return startOrRepair(options, async () => start(options, parts));
}

interface LoadedParts {
  readonly joinKeys: JoinKeys;
  readonly dashboard: ReadonlyMap<string, WebFile> | null;
  readonly adapter: { readonly EtcdApi: typeof EtcdApi } | null;
}

async function start(options: MemberOptions, parts: LoadedParts): Promise<RunningMember> {
  const identity = await resolveIdentity(options);
  // Invalid options are rejected before the directory is created.
  parseAllowed(options);
  await checkClientPort(options, identity);
  listenAddresses(options, ownAddress(identity));
  const descriptors = descriptorLimit();
  const memoryBudgetBytes = memoryBudget(options);
  const limits = connectionLimits(descriptors, memoryBudgetBytes);
  const log = createLogger(options, identity.id);
  if (limits.clients < bounds.fewClientConnections) {
    log.warn(
      { descriptors, clients: limits.clients },
      'the open file limit allows few client connections: raise it with ulimit -n',
    );
  }
  if (isExposed(options, ownAddress(identity).clientUrl)) warnAboutExposure(options, log);
  log.info('loading the data, after which the ports open');
  const data = await openDataDirectory(options.directory, identity, storageBufferScale(memoryBudgetBytes));
  const { storage } = data;
  try {
    return await run(options, identity, data, { ...parts, limits, log, memoryBudgetBytes });
  } catch (error) {
    await storage.close();
    if (error instanceof StateTooLargeError)
      throw new OptionError(describeNeededMemory(memoryLimits(options), error.factor));
    throw explainStateError(error, options.directory, 'corrupt');
  }
}

/** Only the first start checks the URL and the certificate. Later, the cluster may need this member's vote. */
async function checkClientPort(options: MemberOptions, identity: MemberIdentity): Promise<void> {
  const { clientUrl } = ownAddress(identity);
  requiredAccess(options, clientUrl);
  if (identity.roster !== undefined || (await hasMemberFile(options.directory))) return;
  checkScheme(options, clientUrl);
  const files = certificateOptions(options);
  if (files !== null) await checkCertificateFiles(files, clientUrl);
}

function warnAboutExposure({ insecure }: MemberOptions, log: Logger): void {
  if (insecure === true) log.warn('running with --insecure: TLS and credentials are not required by default');
}

/** The directory and the member table take precedence over options that describe the cluster's first start. */
function logIgnoredOptions(options: MemberOptions, { by }: EnrollmentMethod, member: Member, log: Logger): void {
  if ('join' in options && by !== 'token') log.info('ignoring the join token, which is for another member');
  const highestId = Math.max(...member.members.map(({ id }) => id));
  const unknown = (options.members ?? []).map(({ id }) => id).filter((id) => id > highestId);
  if (unknown.length === 0) return;
  log.warn({ unknown }, 'some configured members are not in the member table: add them with `conclave member add`');
}

interface Resources extends LoadedParts {
  readonly limits: ConnectionLimits;
  readonly log: Logger;
  readonly memoryBudgetBytes: number;
}

async function run(
  options: MemberOptions,
  identity: MemberIdentity,
  { enrollment, key, storage }: DataDirectory,
  { adapter, dashboard, joinKeys, limits, log, memoryBudgetBytes }: Resources,
): Promise<RunningMember> {
  for (const note of storage.notes) log.warn(note);
  const { clusterId, id } = identity;
  const dialer = new PeerDialer(() => member, log, dialerOptions(key.certificate, id));
  const { promise: failed, reject: fail } = Promise.withResolvers<never>();
  // Avoids an unhandled rejection before startup attaches its handler.
  failed.catch(() => {});
  let fatalHandling = null as Promise<void> | null;
  const handleFatal = async (error: Error): Promise<void> => {
    fail(error instanceof QuarantineError ? await quarantine(options.directory, error, log) : error);
  };
  const auditLog = options.auditLog === undefined ? null : await AuditLog.open(options.auditLog, id, clock);
  const onFailure = (issuer: string): void =>
    member.stats.meters.failingTasks.record('loading the keys of a JWT issuer', issuer, clock.nowMs());
  const jwts = new JwtVerifier({ clock, fetchKeySet, log, onFailure }, () => member.admission.pools);
  const host = new HostProcess(options.directory);
  await host.measureSizes();
  host.alarms.set('auditLog', () => auditLog?.problem ?? null);
  const rosterWriter = new RosterWriter(options.directory, identity.roster, log, (reason): void =>
    member.stats.meters.failingTasks.record('writing roster.json', reason, clock.nowMs()),
  );
  const memory = new ProcessMemory(memoryLimits(options));
  const managedConfig = new ManagedConfig({
    clock,
    timers,
    log,
    member: () => member,
    memoryBudgetBytes,
    measureSpareBytes: () => measureSpareMemory(memory),
  });
  const environment: HostEnvironment = {
    clock,
    timers: host.timers,
    prng: { next: Math.random },
    log,
    transport: {
      send: (to, channel, frame) => dialer.send(to, channel, frame),
      bufferedBytes: (to, channel) => dialer.bufferedBytes(to, channel),
      failure: (peer) => dialer.failure(peer),
      setPeers: (members) => {
        dialer.setPeers(members);
        peers.setPeers(members);
      },
    },
    store: storage,
    ValueCache,
    host,
    memory,
    connections: {
      list: () => clients.connections.list(),
      excess: () => clients.connections.excess(),
      setCapped: (isCapped) => clients.connections.setCapped(isCapped),
    },
    stopValidators: () => managedConfig.stopValidators(),
    traced: createSpanRecorder(id, log),
    hash,
    signFence: createFenceSigner(key),
    sign: (message) => signAsMember(key, message),
    verify: verifyMemberSignature,
    joinKeys,
    hmac,
    verifyJwt: async (jwt, issuers, client) => jwts.verify(jwt, issuers, client),
    checkIssuer: async (issuer, stored) => jwts.checkIssuer(issuer, stored),
    review: async (request) => managedConfig.review(request),
    releases: managedConfig.controller,
    notifier: { wake: () => notifier?.wake(), stop: () => notifier?.stop() },
    saveRoster: (roster) => rosterWriter.save(roster),
    audit: (event) => auditLog?.record(event),
    onFatal: (error) => {
      fatalHandling = handleFatal(error);
    },
  };
  const settings = {
    clusterId,
    id,
    members: identity.members,
    key: key.publicKey,
    enrollment,
    repair: options.repair ?? true,
    rejoinSecret: readRejoinSecret(options),
    electionMs: options.electionMs ?? 1_000,
    heartbeatMs: options.heartbeatMs ?? 100,
    memoryBudgetBytes,
    stateCapacityBytes: stateCapacity(memoryLimits(options)),
    access: requiredAccess(options, ownAddress(identity).clientUrl),
    pid: process.pid,
  };
  const member: Member = await Member.open(settings, environment, storage.storeUuid);
  const notifier = options.webhooks?.length
    ? createNotifier(options, member, ownAddress(identity).clientUrl, log, managedConfig.summarize)
    : null;
  host.alarms.set('webhookFailing', () => notifier?.problem ?? null);
  logIgnoredOptions(options, enrollment, member, log);
  const peers: PeerListener = new PeerListener(
    member,
    key.certificate,
    log,
    (peer, source) => dialer.peerConnected(peer, source),
    limits.peers,
  );
  const etcd = adapter === null ? null : new adapter.EtcdApi(member, log, clientLiveness);
  const network = { dashboard, etcd, maxConnections: limits.clients };
  const clients: ClientPorts = new ClientPorts(member, identity, options, log, network);
  host.alarms.set('certificate', () => clients.certificate?.alarm ?? null);
  const addresses = listenAddresses(options, ownAddress(identity));
  const scavenger = scavengeBuffers();
  const close = async (): Promise<void> => {
    scavenger[Symbol.dispose]();
    await etcd?.drain();
    await member.stop();
    managedConfig.stopValidators();
    await fatalHandling;
    await rosterWriter.close();
    await etcd?.close();
    await clients.close();
    dialer.close();
    await peers.close();
    await auditLog?.flush();
  };
  let [peerPort, clientPort] = [0, 0];
  try {
    peerPort = await peers.listen(addresses.peers);
    clientPort = await clients.listen(addresses.clients);
    // Peers can connect as soon as their port is open, so the member may already have failed.
    if (fatalHandling !== null) await failed;
  } catch (error) {
    await close();
    throw error;
  }
  member.start();
  log.info(
    { member: id, cluster: settings.clusterId, clients: clientPort, peers: peerPort, memoryBudgetBytes },
    'member is running',
  );
  options.onListening?.();

  const prepare = async (): Promise<void> =>
    prepareToStop(member, { isConnected: (peer) => dialer.isConnected(peer), log });
  const reloadCertificate = async (): Promise<void> => clients.certificate?.reload();
  return createRunningMember({ member, clientPort, peerPort, reloadCertificate }, failed, prepare, async () => {
    await close();
    await storage.close();
    log.info('member has stopped');
  });
}

/**
 * Records on disk that this member must not vote again. Otherwise it could restart and vote with peers that are unaware
 * of its bad data. Returns the error to exit with, which includes advice for the operator.
 */
async function quarantine(directory: string, { code, message }: QuarantineError, log: Logger): Promise<StorageError> {
  try {
    await quarantineDirectory(directory, { cause: code, finding: message, atMs: Date.now() });
  } catch (error) {
    const fields = { error: asError(error).message, directory };
    log.error(fields, 'could not quarantine the data directory: do not restart this member, replace it');
  }
  return new StorageError(code, `Quarantined ${directory}: ${message}`);
}

function createRunningMember(
  parts: Pick<RunningMember, 'member' | 'clientPort' | 'peerPort' | 'reloadCertificate'>,
  failed: Promise<never>,
  prepare: () => Promise<void>,
  close: () => Promise<void>,
): RunningMember {
  let closing: Promise<void> | null = null;
  const { promise: stopped, reject, resolve } = Promise.withResolvers<void>();
  failed.catch(reject);
  // Callers are not required to await `stopped`.
  stopped.catch(() => {});
  const stop = async (): Promise<void> => {
    closing ??= close().finally(resolve);
    await closing;
  };
  const retire = async (): Promise<void> => prepare().then(stop);
  return { ...parts, stopped, stop, retire, [Symbol.asyncDispose]: stop };
}
