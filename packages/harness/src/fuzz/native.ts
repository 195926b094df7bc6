// Requests of the native protocol, derived from its schemas.
import {
  compress,
  decodeMemberFrame,
  decodeResult,
  isClientOperation,
  isQuery,
  limits,
  type MemberMessage,
} from '@conclave/protocol';
import { ClientMessage } from '@conclave/protocol/src/messages/message.ts';
import { Identity } from '@conclave/protocol/src/messages/requests.ts';
import { Put } from '@conclave/protocol/src/operations/keys.ts';
import { Operation } from '@conclave/protocol/src/operations/operation.ts';
import { PackedOperation } from '@conclave/protocol/src/operations/packed.ts';
import { Txn } from '@conclave/protocol/src/operations/txn.ts';
import { decodeExact, type Schema, type StructShape } from '@conclave/protocol/src/schema/schema.ts';
import { StatsQuery } from '@conclave/protocol/src/stats.ts';
import { pack } from 'msgpackr';
import { WebSocket } from 'ws';
import { waitTimeoutMs } from '../processes/process-cluster.ts';
import type { SentRequest } from './journal.ts';
import { type FuzzValues, weighted } from './values.ts';
import { type Visit, within } from './visit.ts';

export type Variant = Schema & { readonly shape: StructShape };
/** Plausible values that a schema cannot supply, by `FIELD` or `VARIANT.FIELD`. */
export type Presets = Readonly<Record<string, () => unknown>>;

export const nameOf = ({ shape }: Variant): string => shape.tag?.name ?? '';
export const variantsOf = ({ shape }: Schema): readonly Variant[] => (shape.kind === 'union' ? shape.variants : []);

/** An admin can cause an election or end the quorum with these. */
const disruptive = new Set(['transferLeadership', 'memberAdd', 'memberUpdate', 'memberRole']);
export const allowedIn = (union: Schema): Variant[] =>
  variantsOf(union).filter((variant) => !disruptive.has(nameOf(variant)));
export const messages: ReadonlyMap<string, Variant> = new Map(
  variantsOf(ClientMessage).map((variant) => [nameOf(variant), variant]),
);
export const controls: readonly Variant[] = allowedIn(ClientMessage).filter(
  (message) => nameOf(message) !== 'hello' && !('operation' in message.shape.fields),
);
const operations = weighted(allowedIn(Operation), ({ shape }) => Object.keys(shape.fields).length);
const [, sessionIdentity = Identity] = variantsOf(Identity);
const maxRetriedBytes = 1_024;
const requestsPerFrame = 32;
/** MessagePack's type for an array with a length of 16 bits. */
export const array16 = 0xdc;

/** Returns the MessagePack structure of a value. */
export function generate(values: FuzzValues, { shape }: Schema, name: string, presets: Presets): unknown {
  const { random } = values;
  if (values.breaks(`${name} has another type`)) return random.pick([null, true, -1, 0.5, 'a', [], {}, new Date(0)]);
  switch (shape.kind) {
    case 'boolean':
      return random.chance(0.5);
    case 'integer':
      return toWire(values.integer(name, shape.min, shape.max));
    case 'bytes':
      return values.bytes(name, shape.min, shape.max);
    case 'string':
      return values.text(name, shape.maxBytes);
    case 'record':
      return values.list(name, () => [values.fieldName(name), values.text(name, shape.maxBytes)]).flat();
    case 'choice':
      return random.pick(Object.values(shape.numbers));
    case 'nullable':
      return random.chance(0.6) ? null : generate(values, shape.inner, name, presets);
    case 'refined':
      return generate(values, shape.inner, name, presets);
    case 'list':
      return values.list(name, () => generate(values, shape.inner, name, presets), shape.max);
    case 'union':
      return generate(values, random.pick(shape.variants), name, presets);
    case 'struct': {
      const fields = Object.entries(shape.fields).map(([field, schema]) => {
        const preset = presets[`${shape.tag?.name}.${field}`] ?? presets[field];
        const isPreset = preset !== undefined && !values.breaks(`${field} is arbitrary`);
        return isPreset ? preset() : generate(values, schema, field, presets);
      });
      const tag = shape.tag === null ? [] : [shape.tag.number];
      return values.reshape([...tag, ...fields, ...Array<null>(shape.reserved).fill(null)], () => null);
    }
  }
}

/** msgpackr writes a large number as a float, and a bigint as 64 bits. */
function toWire(value: bigint): bigint | number {
  return value >= 2n ** 32n && value < 2n ** 64n ? value : Number(value);
}

/** Encodes a variant of `union`. Retries if the result is invalid, because few combinations of fields are valid. */
function encode(values: FuzzValues, union: Schema, variant: Schema, presets: Presets, attempts: number): Buffer {
  const extremes = values.extremes.length;
  const bytes = values.corrupt('MessagePack', pack(generate(values, variant, '', presets)));
  const isCostly = union === Operation && bytes.length > maxRetriedBytes;
  if (attempts === 1 || isCostly || isValid(union, bytes)) return bytes;
  values.extremes.length = extremes;
  return encode(values, union, variant, presets, attempts - 1);
}

/** Encodes a put or a transaction with one compressed value, whose frame and length may be wrong. */
function encodePacked(values: FuzzValues): Buffer {
  const { random } = values;
  const size = random.pick([16_383, 16_384, 20_000, 20_000, limits.maxValueBytes]);
  const plain = Buffer.alloc(size, values.text('value') || ' ');
  const frame = values.corrupt('frame', Buffer.from(compress(plain) ?? plain));
  if (random.chance(0.2)) frame[random.integer(0, frame.length - 1)] = random.integer(0, 255);
  const length = values.breaks('a wrong length') ? values.integer('length') : BigInt(size);
  const put = (): unknown => generate(values, Put, '', { value: () => frame });
  const operation = random.chance(0.7) ? put() : generate(values, Txn, '', { then: () => [put()], else: () => [] });
  const presets = { lengths: () => [toWire(length)], operation: () => pack(operation) };
  return values.corrupt('MessagePack', pack(generate(values, PackedOperation, '', presets)));
}

export function isValid(schema: Schema, bytes: Uint8Array): boolean {
  try {
    decodeExact(schema, bytes);
    return true;
  } catch {
    return false;
  }
}

export async function visitNative(visit: Visit): Promise<void> {
  const { values } = visit;
  const { random } = values;
  const pending = new Map<number, SentRequest>();
  let [id, frameLength] = [0, 0];
  let session: number | null = null;
  let onProgress = (): void => {};

  const generateMessage = (type?: string): Buffer => {
    const operation = random.pick(operations);
    const example = { type: nameOf(operation) } as Operation;
    // Members must refuse their internal operations from a client, so those are sent too, but rarely.
    const isCarried = type === undefined && random.chance(isClientOperation(example) ? 0.9 : 0.05);
    const isPacked = example.type === 'put' && random.chance(0.3);
    const encodeOperation = (): Buffer =>
      isPacked ? encodePacked(values) : encode(values, Operation, operation, {}, random.pick([1, 3, 10]));
    const encoded = isCarried ? encodeOperation() : null;
    const carrier = isQuery(example) === values.breaks('the wrong message') ? 'mutate' : 'query';
    const message = messages.get(isCarried ? carrier : (type ?? '')) ?? random.pick(controls);
    const presets: Presets = {
      [`${nameOf(message)}.id`]: () => id,
      'watchCreate.watch': () => id,
      'hello.minVersion': () => 1,
      'hello.clusterId': () => null,
      'statsRequest.query': () => encode(values, StatsQuery, StatsQuery, {}, 1),
      identity: () => generate(values, random.chance(0.7) ? sessionIdentity : Identity, '', presets),
      'session.session': () => session ?? 1,
      'session.sequence': () => id,
      'session.acknowledgedBelow': () => Math.max(1, id - 4 * requestsPerFrame),
      'session.epoch': () => 0,
      credentials: () => visit.token,
      operation: () => encoded,
    };
    id++;
    // An invalid message closes the connection, so it must be much rarer than an invalid operation.
    const bytes = encode(values, ClientMessage, message, presets, random.chance(0.002) ? 1 : 20);
    const request = visit.record(`native ${nameOf(isCarried ? (isPacked ? PackedOperation : operation) : message)}`);
    if ('id' in message.shape.fields || nameOf(message) === 'watchCreate') pending.set(id, request);
    else visit.settle(request, true);
    return bytes;
  };

  const receive = (message: MemberMessage): void => {
    const requestId = 'id' in message ? message.id : 'watch' in message ? message.watch : 0;
    const request = pending.get(requestId);
    const error = 'error' in message ? message.error : null;
    if (error?.code === 'INTERNAL') visit.fail(`INTERNAL: ${error.message}`, request);
    if (request !== undefined && error?.outcome !== 'unknown') visit.settle(request, error === null);
    pending.delete(requestId);
    if (message.type === 'goodbye') for (const unread of pending.values()) visit.settle(unread, false);
    const content = message.type === 'result' ? decodeResult(message.result) : message;
    if (content.type === 'sessionOpen') session = content.session;
    if (content.type === 'sessionEnded' && content.session === session) session = null;
    // Later operations refer to a lock request by its sequence number, which is also its ID here.
    if (error === null) values.learn('fence' in content ? { sequence: requestId, ...content } : content);
  };

  const socket = new WebSocket('wss://127.0.0.1', 'conclave.v1', { createConnection: () => visit.connect('http/1.1') });
  socket.on('error', () => {}).on('open', () => onProgress());
  socket.on('close', () => onProgress());
  socket.on('message', (frame: Buffer) => {
    try {
      for (const message of decodeMemberFrame(frame)) receive(message);
    } catch (error) {
      if (visit.cluster.isOfThisTree) visit.fail(`a frame that clients cannot decode: ${String(error)}`);
    }
    // A few requests of the latest frame may wait for a long time.
    const waiting = [...pending.keys()].filter((sent) => sent > id - frameLength);
    if (waiting.length <= frameLength / 4) onProgress();
  });
  const send = (count: number, type?: string): boolean => {
    const batch: Buffer[] = [];
    while (batch.length < count && socket.readyState === socket.OPEN && visit.next()) batch.push(generateMessage(type));
    frameLength = batch.length;
    if (frameLength > 0) socket.send(Buffer.concat([Buffer.of(array16, 0, frameLength), ...batch]));
    return frameLength > 0;
  };
  const progress = (done: () => void): void => void (onProgress = done);
  await within(waitTimeoutMs, progress);
  if (send(1, 'hello')) await within(waitTimeoutMs, progress);
  while (session === null ? send(1, 'sessionOpen') : send(requestsPerFrame))
    await visit.wait(pending.values(), progress);
  for (const request of pending.values()) visit.settle(request, false);
}
