// Calls of the etcd API over gRPC and over the JSON gateway, derived from etcd's protobuf schema.
import { connect, type IncomingHttpHeaders } from 'node:http2';
import { type Method, methodsByGrpcPath } from '@conclave/etcd/src/methods.ts';
import { grpcMessage } from '../attacks/grpc-frames.ts';
import { type Header, type HttpRequest, toHeaderValue, visitHttp } from './http.ts';
import { type FuzzValues, weighted } from './values.ts';
import type { Visit } from './visit.ts';

type MessageType = Method['request']['definition'];
type Field = MessageType['fieldsArray'][number];
/** The fields of a message, each with all its values. */
type Message = readonly (readonly [Field, readonly Value[]])[];
type Value = bigint | Buffer | Message;

const methods = weighted([...methodsByGrpcPath.values()], ({ request }) => request.definition.fieldsArray.length);
const jsonMethods = methods.filter(({ jsonPaths }) => jsonPaths.length > 0);

/** etcd reports these mistakes of a client as `Unknown` or `Internal`, which its gateway turns into status 500. */
const etcdErrors = /election: no|mutex: session|field must be provided|etcdserver: |unmarshall|call ended|grpc-timeout/;
const bugCodes = new Set(['2', '13']);

/** Protobuf has no required fields, but few calls succeed without these. */
const requiredFields = /^(?:key|name|leader|TTL)$/;

/** `path` has the fields that lead to this message. */
function generate(values: FuzzValues, type: MessageType, path: readonly Field[] = []): Message {
  const { random } = values;
  const chosen = new Set(type.oneofsArray.map(({ fieldsArray }) => random.pick(fieldsArray)));
  const isPresent = (field: Field): boolean =>
    field.partOf === null ? field.repeated || requiredFields.test(field.name) || values.isPresent() : chosen.has(field);
  const fields = type.fieldsArray.filter(isPresent).map((field) => {
    const value = (): Value => generateValue(values, field, [...path, field]);
    return [field, field.repeated ? values.list(field.name, value) : [value()]] as const;
  });
  return values.reshape<Message[number]>(fields, () => [
    random.pick(random.pick(methods).response.definition.fieldsArray),
    [1n],
  ]);
}

function generateValue(values: FuzzValues, { name, resolvedType, type }: Field, path: readonly Field[]): Value {
  if (type === 'bytes' || type === 'string') return values.bytes(name);
  if (resolvedType === null) return type === 'bool' ? 1n : values.integer(name);
  if ('values' in resolvedType) return values.integer(name, 0, Math.max(...Object.values(resolvedType.values)));
  let message = generate(values, resolvedType, path);
  const cycleStart = path.findLastIndex(({ parent }) => parent === resolvedType);
  if (cycleStart === -1 || !values.isExtreme()) return message;
  for (let levels = values.depth(name); levels > 0; levels--) {
    message = path.slice(cycleStart).reduceRight((inner, field): Message => [[field, [inner]]], message);
  }
  return message;
}

function toProtobuf(message: Message): Buffer {
  const encode = (id: number, value: Value): Buffer[] => {
    if (typeof value === 'bigint') return [varint(BigInt(8 * id)), varint(BigInt.asUintN(64, value))];
    const bytes = Buffer.isBuffer(value) ? value : toProtobuf(value);
    return [varint(BigInt(8 * id + 2)), varint(BigInt(bytes.length)), bytes];
  };
  const parts: Buffer[] = [];
  for (const [{ id }, all] of message) for (const value of all) parts.push(...encode(id, value));
  return Buffer.concat(parts);
}

function varint(value: bigint): Buffer {
  return value < 128n ? Buffer.of(Number(value)) : Buffer.of(128 + Number(value % 128n), ...varint(value / 128n));
}

function toJson(values: FuzzValues, message: Message): string {
  const fields: [string, string][] = [];
  for (const [{ long, name, repeated, type }, all] of message) {
    const texts: string[] = [];
    for (const value of all) {
      if (typeof value === 'bigint') texts.push(type === 'bool' ? 'true' : long ? `"${value}"` : `${value}`);
      else if (Buffer.isBuffer(value)) texts.push(JSON.stringify(value.toString(type === 'bytes' ? 'base64' : 'utf8')));
      else texts.push(toJson(values, value));
    }
    fields.push([name, repeated ? `[${texts.join()}]` : texts.join()]);
  }
  return values.jsonObject(fields);
}

function generateCall(values: FuzzValues, method: Method): { messages: Message[]; metadata: Header[] } {
  const { random } = values;
  const message = (): Message => generate(values, method.request.definition);
  const messages =
    method.streamsRequests || values.breaks('a stream of requests') ? values.list('requests', message) : [message()];
  const metadata: Header[] = random.chance(0.2) ? [['hasleader', 'true']] : [];
  if (random.chance(0.2))
    metadata.push(['grpc-timeout', `${values.integer('timeoutMs')}${random.pick(['H', 'S', 'm', 'm', 'n'])}`]);
  return { messages, metadata };
}

export function generateGrpcRequest(
  values: FuzzValues,
  method: Method = values.random.pick(methods),
): HttpRequest & { readonly call: Method } {
  const { messages, metadata } = generateCall(values, method);
  const body = values.corrupt('body', Buffer.concat(messages.map((message) => grpcMessage(toProtobuf(message)))));
  const headers: Header[] = [['content-type', 'application/grpc'], ...metadata];
  return { operation: `gRPC ${method.path}`, method: 'POST', path: method.path, headers, body, call: method };
}

export function generateGatewayRequest(
  values: FuzzValues,
  method: Method = values.random.pick(jsonMethods),
): HttpRequest {
  const { messages, metadata } = generateCall(values, method);
  const path = values.random.pick(method.jsonPaths);
  const body = values.corrupt('body', Buffer.from(messages.map((message) => toJson(values, message)).join('\n')));
  return { operation: `JSON ${method.path}`, method: 'POST', path, headers: metadata, body };
}

export async function visitGateway(visit: Visit): Promise<void> {
  const isBug = (status: number, body: string): boolean =>
    (status === 500 || body.includes('"http_code":500')) && !etcdErrors.test(body);
  await visitHttp(visit, () => generateGatewayRequest(visit.values), isBug);
}

const concurrentCalls = 4;

export async function visitGrpc(visit: Visit): Promise<void> {
  const { values } = visit;
  const session = connect('https://127.0.0.1', { createConnection: () => visit.connect('h2') }).on('error', () => {});
  const callRepeatedly = async (): Promise<void> => {
    while (!session.closed && !session.destroyed && visit.next()) {
      const { body, call, headers, method, operation, path } = generateGrpcRequest(values);
      const authorization = visit.authorization();
      const sent = visit.record(operation);
      const credentials = authorization === null ? {} : { authorization: toHeaderValue(authorization) };
      const stream = session.request({
        ':method': method,
        ':path': path,
        ...Object.fromEntries(headers),
        ...credentials,
      });
      const checkStatus = ({ 'grpc-status': code, 'grpc-message': message }: IncomingHttpHeaders): void => {
        if (typeof code !== 'string') return;
        if (bugCodes.has(code) && !etcdErrors.test(String(message)))
          visit.fail(`gRPC status ${code}: ${String(message)}`, sent);
        // 14 is `Unavailable`.
        if (code !== '14') visit.settle(sent, code === '0');
      };
      stream
        .on('error', () => {})
        .on('response', checkStatus)
        .on('trailers', checkStatus);
      await visit.wait([sent], (done) => {
        stream.on('close', done).end(body);
        stream.once('data', (chunk: Buffer) => {
          visit.settle(sent, true);
          if (chunk.length >= 5 && chunk.length === 5 + chunk.readUInt32BE(1))
            values.learn(call.response.decode(chunk.subarray(5)));
          // A stream stays open while other calls change what it watches.
          if (call.kind === 'stream') done();
        });
      });
      if (values.random.chance(0.5)) stream.destroy();
    }
  };
  await Promise.all(Array.from({ length: concurrentCalls }, callRepeatedly));
  session.destroy();
}
