// The timers, compression, token file and identifying labels of a server-side process.

import { readFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { basename, dirname, isAbsolute, join } from 'node:path';
import { performance } from 'node:perf_hooks';
import { clearTimeout, setImmediate, setTimeout } from 'node:timers';
import { credentialFile, readText } from '@conclave/files/input';
import { ConclaveError, type Credentials, check, metadataRule, type Rule, shortText, toToken } from '@conclave/formats';
import {
  decompress,
  isWorthCompressing,
  limits,
  maxMetadataFields,
  packOperation,
  type SessionMetadata,
} from '@conclave/protocol';
import type { Cancel, Compression, Environment, HostTimers, Timers } from './environment.ts';

export { onExit } from './exit.node.ts';

const isBunOrDeno = 'bun' in process.versions || 'deno' in process.versions;

/** Only Node.js compresses. The frames of Deno ask for a larger window than members allow. */
export const compression: Compression | undefined = isBunOrDeno
  ? undefined
  : { decompress, isWorthCompressing, packOperation };

/** Jest and jsdom replace the globals of these names, but not the modules. */
export const hostTimers: HostTimers = { clearTimeout, performance, setImmediate, setTimeout };

/** A test may replace the module's function later. */
const realSetImmediate = setImmediate;

/** Sinon, Jest and Vitest give their fakes a clock. The other name is that of node:test's fake. */
function isFake(timer: { readonly name: string }): boolean {
  return 'clock' in timer || timer.name.endsWith('#createTimer');
}

/** Node.js runs an unreferenced immediate only when something else wakes the loop. Imitations of it may spin. */
export const everyTurn: Timers['everyTurn'] = isBunOrDeno || isFake(setTimeout) ? undefined : repeatImmediate;

function repeatImmediate(run: () => void): Cancel {
  let isActive = true;
  const repeat = (): void => {
    if (!isActive) return;
    realSetImmediate(repeat).unref();
    run();
  };
  realSetImmediate(repeat).unref();
  return () => void (isActive = false);
}

/** Returns advice if a test's fake timers will keep a client from connecting, and otherwise `null`. */
export function explainFakeTimers(): string | null {
  if (isFake(hostTimers.setTimeout)) {
    return 'fake timers were installed before the SDK was loaded, so it waits for them. Import the SDK first';
  }
  // Jest runs tests in another realm, with a copy of `process` that sockets do not use.
  const isMainRealm = Object.getPrototypeOf(readFileSync) === Function.prototype;
  if (!isMainRealm || !isFake(Reflect.get(process, 'nextTick'))) return null;
  return "process.nextTick is fake, which stalls the sockets of Node.js. Leave it out of your fake timers' toFake";
}

export function tokenFileCredentials(): Credentials | undefined {
  const path = process.env['CONCLAVE_TOKEN_FILE'];
  if (!path) return undefined;
  return async () => {
    try {
      return toToken(await readText(path, credentialFile), `the contents of ${path}`);
    } catch (error) {
      throw new ConclaveError('UNAUTHENTICATED', `cannot read $CONCLAVE_TOKEN_FILE: ${(error as Error).message}`);
    }
  };
}

/** Two names of this length fit into a session's metadata in any alphabet. */
const maxNameLength = 128;

export const labelSession: Environment['labelSession'] = createSessionLabeler();

/** Returns a `labelSession` that looks up the defaults on its first call. */
export function createSessionLabeler(): (given: SessionMetadata) => SessionMetadata {
  let defaults: SessionMetadata | undefined;
  return (given) => {
    defaults ??= { host: readName(hostName), pid: `${process.pid}`, program: readName(programName) };
    const explicit = { ...given, ...readVariable() };
    const all = withoutEmpty({ ...defaults, ...explicit });
    // The defaults must never be the reason that a session is refused.
    return metadataRule.accepts(all) && Object.keys(all).length <= maxMetadataFields ? all : withoutEmpty(explicit);
  };
}

function withoutEmpty(metadata: SessionMetadata): SessionMetadata {
  return Object.fromEntries(Object.entries(metadata).filter(([, value]) => value !== ''));
}

const variableRule: Rule = {
  expected: `labels such as host=web-1,build=42, of at most ${limits.maxSessionMetadataBytes} bytes`,
  accepts: (text) =>
    shortText(limits.maxSessionMetadataBytes).accepts(text) && /^(?: *[^=,\s]+=[^,]*(?:,|$))*$/.test(text as string),
};

/** Returns `undefined` if the variable is not set, or if Deno may not read it. */
export function readOptionalVariable(name: string): string | undefined {
  return isPermitted({ name: 'env', variable: name }) ? process.env[name] : undefined;
}

function readVariable(): SessionMetadata {
  const text = readOptionalVariable('CONCLAVE_METADATA') ?? '';
  check('$CONCLAVE_METADATA', text, variableRule);
  return Object.fromEntries([...text.matchAll(/([^=,\s]+)=([^,]*)/g)].map((match) => match.slice(1)));
}

/** Returns an empty name if the runtime or a sandbox denies the lookup. */
function readName(lookUp: () => string): string {
  try {
    return Buffer.from(lookUp().slice(0, maxNameLength)).toString();
  } catch {
    return '';
  }
}

function hostName(): string {
  return isPermitted({ name: 'sys', kind: 'hostname' }) ? hostname() : '';
}

/**
 * Returns the application's package and its script or tool, such as `billing/index.js` or `shop/next`. Arguments may be
 * secrets, so this never uses `process.title`, which can contain them.
 */
function programName(): string {
  const script = process.argv[1] ?? '';
  // After `--eval`, the first argument takes the place of the script.
  if (!isAbsolute(script) || process.execArgv.some((flag) => /^-(?:e|p|-eval|-print)/.test(flag))) return '';
  const [project = script, ...dependencies] = script.split(/[/\\]node_modules[/\\](?:\.bin[/\\])?/);
  const tool = /^(?:@.+?[/\\])?[^/\\]+/.exec(dependencies.at(-1) ?? '')?.[0];
  return `${packagePrefix(project)}${tool ?? basename(script)}`;
}

/** Returns the name in the nearest `package.json` that has one, followed by a slash. */
function packagePrefix(path: string): string {
  const file = join(path, 'package.json');
  const name = readName(() =>
    isPermitted({ name: 'read', path: file }) ? JSON.parse(readFileSync(file, 'utf8')).name : '',
  );
  if (name !== '') return `${name}/`;
  return dirname(path) === path ? '' : packagePrefix(dirname(path));
}

/** Deno would prompt for a permission that it lacks. */
function isPermitted(permission: object): boolean {
  const { Deno } = globalThis as { Deno?: { permissions: { querySync(permission: object): { state: string } } } };
  return Deno === undefined || Deno.permissions.querySync(permission).state === 'granted';
}
