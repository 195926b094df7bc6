import { memberUrlProblem } from '@conclave/protocol';
import type { Settings } from './settings.ts';

/** An invalid option. The message names it and the expected form. */
export class OptionError extends Error {
  override readonly name = 'OptionError';
}

/** The data directory is empty, and the options allow the server neither to found a cluster nor to join one. */
export class CannotJoinError extends OptionError {}

export interface MemberUrls {
  readonly id: number;
  readonly clientUrl: string;
  readonly peerUrl: string;
}

export type ServerUrls = Omit<MemberUrls, 'id'>;

export type MemberOptions = FoundingOptions | JoiningOptions | AddedOptions;

/** Options for one of the cluster's initial members. */
export interface FoundingOptions extends RunOptions {
  readonly id: number;
  /** Printable ASCII without spaces, at most 40 bytes. The same for all founding members. */
  readonly cluster: string;
  /** All founding members, this one included. */
  readonly members: readonly MemberUrls[];
  /**
   * Path of a file with at least 32 random bytes, the same for all founding members. They use it to recognize each
   * other at first contact. Required beyond loopback, unless `insecure` is set. The file can be deleted after that.
   */
  readonly foundingSecret?: string | undefined;
}

/**
 * Options for a member added to a running cluster. They can include those of a founder, and the new member then takes
 * that founder's place. A token for another address is ignored, provided that the data directory exists.
 */
export interface JoiningOptions extends RunOptions, Partial<Omit<FoundingOptions, keyof RunOptions>> {
  /** The token printed by `conclave member add`. */
  readonly join: string;
  /** Overrides for member addresses that are out of date in the token or the member table. */
  readonly members?: readonly MemberUrls[];
}

/** Options for a server that shares the founders' configuration, but is at none of their addresses. */
export interface AddedOptions extends Omit<FoundingOptions, 'id'> {
  readonly advertise: ServerUrls;
  /** Needed only for the first start. A token for another address is ignored. */
  readonly join?: string;
}

export type AllowOptions = Partial<Pick<Settings, 'allowHosts' | 'allowOrigins'>>;

/** Beyond loopback, the client port requires TLS and enforces access rules, unless `insecure` is set. */
export type ClientPortOptions = Partial<
  Pick<Settings, 'listen' | 'tlsCert' | 'tlsKey' | 'etcd' | 'etcdClientCa' | 'plaintext' | 'enforceAccess' | 'insecure'>
>;

type IdentitySetting = 'id' | 'advertise' | 'cluster' | 'members' | 'foundingSecret' | 'join';
/** `toMemberOptions` turns these into the fields of `RunOptions`. */
type ConvertedSetting = 'data' | 'heartbeatInterval' | 'electionTimeout' | 'memoryBudget';

interface RunOptions extends Partial<Omit<Settings, IdentitySetting | ConvertedSetting>> {
  /** The data directory. It is created on first start and permanently tied to this member. */
  readonly directory: string;
  readonly heartbeatMs?: number;
  readonly electionMs?: number;
  readonly memoryBudgetMib?: number | undefined;
  /** Directory of a built dashboard to serve at `/`. Without it, `/` is a simple status page. */
  readonly dashboard?: string;
  /** Called whenever the ports have opened, for the running member or to wait for a repair. */
  readonly onListening?: () => void;
  /** Destination for log lines. Defaults to stderr. */
  readonly log?: { write(line: string): void };
}

export interface Endpoint {
  readonly host: string;
  readonly port: number;
}

export function parseEndpoint(url: string): Endpoint {
  const problem = memberUrlProblem(url);
  if (problem !== null) throw new OptionError(problem);
  // `URL` omits the scheme's default port.
  return { host: hostOf(new URL(url)), port: Number(/(\d+)\/?$/.exec(url)?.[1]) };
}

export function parseListen(text: string): Endpoint {
  const match = /^(?:\[(?<six>[^\]]+)\]|(?<host>[^:]+)):(?<port>\d+)$/.exec(text);
  const port = Number(match?.groups?.['port']);
  const host = match?.groups?.['six'] ?? match?.groups?.['host'];
  if (host === undefined || port > 65_535)
    throw new OptionError(`listen address must be host:port, such as 127.0.0.1:7401, got ${JSON.stringify(text)}`);
  return { host, port };
}

/** Ignores the member table. A member that failed to listen on a wrong address would never receive the correction. */
export function listenAddresses(
  { listen, listenPeer }: MemberOptions,
  own: ServerUrls,
): { readonly clients: Endpoint; readonly peers: Endpoint } {
  return {
    clients: listen === undefined ? parseEndpoint(own.clientUrl) : parseListen(listen),
    peers: listenPeer === undefined ? parseEndpoint(own.peerUrl) : parseListen(listenPeer),
  };
}

/** Returns the host of a URL, without the brackets of an IPv6 address. */
export function hostOf({ hostname }: URL): string {
  return hostname.replaceAll(/^\[|\]$/g, '');
}

export function isLoopback(host: string): boolean {
  return host === 'localhost' || host === '::1' || /^127(?:\.\d{1,3}){3}$/.test(host);
}
