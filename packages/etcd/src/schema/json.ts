// Converts between JSON and the binary form of etcd's messages, by the proto3 JSON mapping. protobufjs has its own
// conversion, but it cannot ignore unknown fields and still reject unknown enum names, or work in steps.
import { scanJson } from '@conclave/formats';
import protobuf from 'protobufjs';
import { codes, StatusError, tooManyFields } from '../status.ts';
import { type MessageType, maxRequestFields, messageType } from './codec.ts';

type Fields = Record<string, unknown>;

const maxJsonDepth = 64;
/** A larger response is converted one list element at a time. */
const maxWholeMessageBytes = 65_536;
const maxQuotedLength = 64;

/** An `EchoedId` as a JSON number that `JSON.parse` would round. */
const longId = /("(?:ID|watch_id|watchId)"\s*:\s*)(-?\d{16,20})(?![\d.eE])/g;

/** `etcd3` spells enum values like `NotEqual`, and etcd like `NOT_EQUAL`. */
const enumName = (name: string): string => name.replaceAll(/(?<=.)[A-Z]/g, '_$&').toUpperCase();

const malformed = (reason: string): StatusError => new StatusError(codes.invalidArgument, reason);

/**
 * Yields the requests in a body, which has one JSON object after another. An empty body is one empty request.
 *
 * @throws StatusError if the body is malformed or too complex.
 */
export function* fromJson(
  type: MessageType,
  body: Buffer,
  maxFields: number = maxRequestFields,
): Generator<Uint8Array, void> {
  const ends = findEnds(body, maxFields);
  // A stream can pause here for long, so it keeps nothing but the body and the positions.
  for (let i = 0; i <= ends.length; i++) {
    const request = toBinary(type, body.subarray(ends[i - 1], ends[i]), ends.length === 0);
    if (request !== null) yield request;
  }
}

function findEnds(body: Buffer, maxFields: number): Uint32Array {
  const scan = scanJson(body, maxFields, maxJsonDepth);
  if (scan === 'items') throw tooManyFields(maxFields);
  if (scan === 'depth') throw malformed(`JSON may have at most ${maxJsonDepth} levels`);
  const { ends } = scan;
  return Uint32Array.from(ends);
}

/** Returns `null` for the white space after the last request. */
function toBinary(type: MessageType, json: Buffer, isWholeBody: boolean): Uint8Array | null {
  const text = json.toString();
  if (text.trim() === '') return isWholeBody ? type.encode({}) : null;
  try {
    return type.encode(readMessage(type.definition, JSON.parse(text.replaceAll(longId, '$1"$2"'))));
  } catch (error) {
    throw error instanceof SyntaxError ? malformed(`invalid JSON: ${error.message}`) : error;
  }
}

function readMessage(type: protobuf.Type, json: unknown): Fields {
  if (typeof json !== 'object' || json === null || Array.isArray(json)) throw wrongValue(type.name, 'an object', json);
  const message: Fields = {};
  for (const field of type.fieldsArray) {
    const value = (json as Fields)[field.name] ?? (json as Fields)[protobuf.util.camelCase(field.name)] ?? null;
    if (value === null) continue;
    const rival = field.partOf?.oneof.find((name) => name in message);
    if (rival !== undefined) throw malformed(`${type.name} cannot have both ${rival} and ${field.name}`);
    if (!field.repeated) message[field.name] = readValue(field, value);
    else if (Array.isArray(value)) message[field.name] = value.map((element) => readValue(field, element));
    else throw wrongValue(field.name, 'an array', value);
  }
  return message;
}

function readValue({ bytes, long, name, resolvedType, type }: protobuf.Field, json: unknown): unknown {
  if (resolvedType instanceof protobuf.Type) return readMessage(resolvedType, json);
  if (resolvedType instanceof protobuf.Enum) {
    const value = Object.entries(resolvedType.values).find(([key]) => enumName(key) === json)?.[1] ?? json;
    if (typeof value === 'number' && (value | 0) === value) return value;
    throw wrongValue(name, `one of ${Object.keys(resolvedType.values).map(enumName).join(', ')}`, json);
  }
  if (bytes) {
    // Like Go, accept both alphabets, missing padding, and the line breaks of the `base64` command.
    const text = typeof json === 'string' ? json.replaceAll(/[\r\n]/g, '') : null;
    if (text !== null && text.length % 4 !== 1 && /^[\w+/-]*={0,2}$/.test(text)) return Buffer.from(text, 'base64');
    throw wrongValue(name, 'base64', json);
  }
  if (long) {
    const isDecimal = typeof json === 'string' && /^-?\d{1,20}$/.test(json);
    // `JSON.parse` rounds the largest integer up, out of the range.
    const isNumber = typeof json === 'number' && Number.isInteger(json);
    const value = isDecimal ? BigInt(json) : isNumber ? BigInt(json) - (json >= 2 ** 63 ? 1n : 0n) : null;
    if (value !== null && value === (type === 'int64' ? BigInt.asIntN(64, value) : BigInt.asUintN(64, value)))
      return String(value);
    throw wrongValue(name, 'a 64-bit integer', json);
  }
  const expected = type === 'bool' ? 'boolean' : 'string';
  if (typeof json !== expected) throw wrongValue(name, `a ${expected}`, json);
  return json;
}

function wrongValue(name: string, expected: string, json: unknown): StatusError {
  return malformed(`${name} must be ${expected}, got ${JSON.stringify(json).slice(0, maxQuotedLength)}`);
}

/**
 * Yields the JSON text of a response in parts, so that the caller can pause between them. Each of the `pieces` ends
 * after a field, or after the length of a message that fills the next ones.
 */
export function* toJson(type: MessageType, pieces: readonly Uint8Array[]): Generator<string, void> {
  const whole = (parts: readonly Uint8Array[]): string =>
    JSON.stringify(writeMessage(type.definition, type.decode(Buffer.concat(parts))));
  if (pieces.reduce((bytes, { length }) => bytes + length, 0) <= maxWholeMessageBytes) return yield whole(pieces);
  // No response has more than one list or one oneof. That field comes first, and the others follow.
  let first: protobuf.Field | null = null;
  const others: Uint8Array[] = [];
  for (let next = 0; next < pieces.length;) {
    const bytes = pieces[next++]!;
    for (const reader = protobuf.Reader.create(bytes); reader.pos < reader.len;) {
      const start = reader.pos;
      const tag = reader.tag();
      const field = type.definition.fieldsById[tag >>> 3]!;
      const { resolvedType } = field;
      if (!(field.bytes || resolvedType instanceof protobuf.Type) || !(field.repeated || field.partOf !== null)) {
        others.push(bytes.subarray(start, reader.skipType(tag & 7).pos));
        continue;
      }
      const length = reader.uint32();
      const parts = [bytes.subarray(reader.pos, (reader.pos += length))];
      for (let missing = reader.pos - reader.len; missing > 0; missing -= pieces[next++]!.length)
        parts.push(pieces[next]!);
      yield first === null ? `{"${field.name}":${field.repeated ? '[' : ''}` : ',';
      if (resolvedType === null) yield JSON.stringify(writeValue(field, Buffer.concat(parts)));
      else yield* toJson(messageType(resolvedType.fullName.slice(1)), parts);
      first = field;
    }
  }
  const rest = whole(others);
  yield first === null ? rest : `${first.repeated ? ']' : ''}${rest === '{}' ? '' : ','}${rest.slice(1)}`;
}

function writeMessage(type: protobuf.Type, message: object): Fields {
  const json: Fields = {};
  for (const field of type.fieldsArray) {
    const value = (message as Fields)[field.name];
    const isDefault = !value || (value as { readonly length?: number }).length === 0;
    if (isDefault) continue;
    json[field.name] = Array.isArray(value) ? value.map((item) => writeValue(field, item)) : writeValue(field, value);
  }
  return json;
}

function writeValue({ bytes, long, resolvedType }: protobuf.Field, value: unknown): unknown {
  if (resolvedType instanceof protobuf.Type) return writeMessage(resolvedType, value as object);
  if (resolvedType instanceof protobuf.Enum) return enumName(resolvedType.valuesById[value as number]!);
  if (bytes) return (value as Buffer).toString('base64');
  return long ? String(value) : value;
}
