import { fromLatin1, toLatin1, toUnicodeEscapes } from '@conclave/formats';
import { ProtocolError } from './error.ts';
import { isPlainSecret, joinSecretBytes } from './join-secret.ts';
import { memberUrlProblem } from './member-url.ts';

/** Everything a new member needs to join. Keep it secret: until it is used, anyone can join with it. */
export interface JoinToken {
  readonly clusterId: string;
  readonly member: number;
  /** The member's record holds the result of `hashJoinSecret`. */
  readonly secret: Uint8Array;
  /** Client URL of the new member. */
  readonly clientUrl: string;
  readonly peerUrl: string;
  /** The members at the time the token was created. The new member contacts these addresses when it first starts. */
  readonly members: readonly {
    readonly id: number;
    readonly clientUrl: string;
    readonly peerUrl: string;
    /** The new member proves its secret only to these keys. `null` for a member that has not enrolled. */
    readonly key: string | null;
  }[];
}

const maxTokenLength = 65_536;

/** Encodes the token as a JSON array in base64url. Its version is the level that introduced its kind of secret. */
export function encodeJoinToken({ clientUrl, clusterId, member, members, peerUrl, secret }: JoinToken): string {
  const peers = members.map((peer) => [peer.id, peer.clientUrl, peer.peerUrl, peer.key]);
  const version = isPlainSecret(secret) ? 1 : 2;
  const fields = [version, clusterId, member, toBase64url(secret), clientUrl, peerUrl, peers];
  return toBase64url(fromLatin1(escapeNonAscii(JSON.stringify(fields))));
}

/** Throws INVALID_ARGUMENT. */
export function decodeJoinToken(token: string): JoinToken {
  const fields = parse(token);
  const [version, clusterId, member, secret, clientUrl, peerUrl, members] = fields;
  if (version !== 1 && version !== 2) throw invalidToken(`unsupported version ${String(version)}, expected 1 or 2`);
  const bytes = parseSecret(secret);
  const peers = Array.isArray(members) ? members.map(parseMember) : [];
  const isValid = typeof clusterId === 'string' && isId(member) && isUrl(clientUrl) && isUrl(peerUrl);
  if (!isValid || bytes.length !== joinSecretBytes(version) || peers.length === 0) throw malformedToken();
  return { clusterId, member, secret: bytes, clientUrl, peerUrl, members: peers };
}

function parse(token: string): unknown[] {
  if (token.length > maxTokenLength) throw malformedToken();
  try {
    const fields: unknown = JSON.parse(toLatin1(fromBase64url(token.trim())));
    if (Array.isArray(fields)) return fields as unknown[];
  } catch {
    throw malformedToken();
  }
  throw malformedToken();
}

function parseMember(raw: unknown): JoinToken['members'][number] {
  const [id, clientUrl, peerUrl, key] = Array.isArray(raw) ? (raw as unknown[]) : [];
  if (!isId(id) || !isUrl(clientUrl) || !isUrl(peerUrl)) throw malformedToken();
  if (key !== null && typeof key !== 'string') throw malformedToken();
  return { id, clientUrl, peerUrl, key };
}

function isId(value: unknown): value is number {
  return Number.isInteger(value) && (value as number) > 0 && (value as number) < 2 ** 32;
}

function isUrl(value: unknown): value is string {
  return typeof value === 'string' && memberUrlProblem(value) === null;
}

function malformedToken(): ProtocolError {
  return invalidToken('malformed or truncated; copy the whole token without line breaks');
}

function invalidToken(problem: string): ProtocolError {
  return new ProtocolError('INVALID_ARGUMENT', `join token: ${problem}`);
}

/** Returns an empty array if the secret is malformed. */
function parseSecret(secret: unknown): Uint8Array {
  try {
    return fromBase64url(typeof secret === 'string' ? secret : '');
  } catch {
    return new Uint8Array(0);
  }
}

/** A token is decoded with one character for each byte. */
function escapeNonAscii(json: string): string {
  return json.replaceAll(/[\u007f-\uffff]/g, toUnicodeEscapes);
}

function toBase64url(bytes: Uint8Array): string {
  return bytes.toBase64({ alphabet: 'base64url', omitPadding: true });
}

/** Accepts both alphabets. */
function fromBase64url(text: string): Uint8Array {
  return Uint8Array.fromBase64(text.replaceAll('-', '+').replaceAll('_', '/'));
}
