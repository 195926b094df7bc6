// Converts between etcd's messages and their binary form. protobufjs generates the code, and is set up here to decode
// straight into the shape that `messages.ts` describes.
import protobuf from 'protobufjs';
import { codes, StatusError, tooManyFields } from '../status.ts';
import { definitions } from './definitions.ts';

/**
 * The default limit on the fields of a request, at all levels. An empty message takes two bytes, so 2 MiB could
 * otherwise become a million objects. protobufjs itself limits the nesting to 100 levels.
 */
export const maxRequestFields = 65_536;

export interface MessageType {
  /** The reflected type. */
  readonly definition: protobuf.Type;
  /**
   * Returns a message whose byte fields share memory with `bytes`.
   *
   * @throws StatusError if the message is malformed or too complex.
   */
  decode(bytes: Uint8Array, maxFields?: number): object;
  encode(message: object): Uint8Array;
}

export interface Rpc {
  readonly request: MessageType;
  readonly response: MessageType;
  /** Whether the client may send more than one request. */
  readonly streamsRequests: boolean;
  /** The paths of the JSON gateway, such as `/v3/kv/put`. */
  readonly jsonPaths: readonly string[];
}

/** The option `google.api.http` of a call. */
interface HttpRule {
  readonly post: string;
  readonly additional_bindings?: HttpRule;
}

const noBytes = Buffer.alloc(0);

class MessageReader extends protobuf.BufferReader {
  hasUnsafeIntegers = false;
  readonly #maxFields: number;
  #fields = 0;

  constructor(bytes: Uint8Array, maxFields: number) {
    super(Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length));
    this.#maxFields = maxFields;
  }

  override tag(): number {
    if (++this.#fields > this.#maxFields) throw tooManyFields(this.#maxFields);
    return super.tag();
  }

  override int64(): protobuf.Long {
    return this.#toExact(super.int64());
  }

  override uint64(): protobuf.Long {
    return this.#toExact(super.uint64());
  }

  /** Returns a number, or else a decimal string. The declared type is the one that the methods of `Reader` have. */
  #toExact({ high, low, unsigned }: protobuf.Long): protobuf.Long {
    const upper = unsigned ? high >>> 0 : high;
    const value = upper * 2 ** 32 + (low >>> 0);
    if (Number.isSafeInteger(value)) return value as never;
    this.hasUnsafeIntegers = true;
    return String((BigInt(upper) << 32n) + BigInt(low >>> 0)) as never;
  }
}

/** Turns the decimal strings in a decoded message into the nearest safe integers, except for each `EchoedId`. */
function clampIntegers({ fieldsArray }: protobuf.Type, message: Record<string, unknown>): void {
  for (const { long, name, resolvedType } of fieldsArray) {
    const value = message[name] ?? [];
    if (resolvedType instanceof protobuf.Type) {
      for (const part of [value].flat()) clampIntegers(resolvedType, part as Record<string, unknown>);
    } else if (long && typeof value === 'string' && name !== 'ID' && name !== 'watch_id') {
      message[name] = Math.sign(Number(value)) * Number.MAX_SAFE_INTEGER;
    }
  }
}

const isRequest = ({ name }: protobuf.Type): boolean => /Request|^Compare$|^LeaderKey$/.test(name);

function setDefaults(type: protobuf.Type): void {
  for (const field of type.fieldsArray.filter(({ repeated }) => !repeated)) {
    if (field.partOf !== null) field.defaultValue = null;
    else if (field.long) field.defaultValue = 0;
    else if (field.bytes) field.defaultValue = noBytes;
  }
  if (!isRequest(type)) return;
  // protobufjs keeps defaults on the prototype, where `{ ...request }` would miss them. Without `hasPresence`, it also
  // deletes a property if the client sends its default value.
  const defaults = Object.fromEntries(type.fieldsArray.map(({ defaultValue, name }) => [name, defaultValue]));
  for (const field of type.fieldsArray) Object.defineProperty(field, 'hasPresence', { value: !field.repeated });
  type.ctor = function Request(this: object) {
    Object.assign(this, defaults);
  } as unknown as protobuf.Type['ctor'];
}

/** A writer that has grown for a larger message is dropped. */
const maxReusedBytes = 2_097_152;
/** `null` after a large message or a failure, which leaves the writer in the middle of a field. */
let idleWriter: protobuf.Writer | null = null;

/** Reuses a writer, because a new one starts small, and copies its output each time it doubles. */
function encode(definition: protobuf.Type, message: object): Uint8Array {
  const writer = idleWriter ?? protobuf.Writer.create();
  idleWriter = null;
  const bytes = definition.encode(message, writer).finish();
  if (bytes.length <= maxReusedBytes) idleWriter = writer.reset();
  return bytes;
}

function createMessageType(definition: protobuf.Type): MessageType {
  setDefaults(definition);
  const defaultMaxFields = isRequest(definition) ? maxRequestFields : Infinity;
  return {
    definition,
    decode(bytes, maxFields = defaultMaxFields) {
      try {
        const reader = new MessageReader(bytes, maxFields);
        const message = definition.decode(reader);
        if (reader.hasUnsafeIntegers) clampIntegers(definition, message);
        return message;
      } catch (error) {
        if (error instanceof StatusError) throw error;
        throw new StatusError(codes.internal, `grpc: error unmarshalling request: ${(error as Error).message}`);
      }
    },
    encode: (message) => encode(definition, message),
  };
}

const messageTypes = new Map(
  definitions.nestedArray
    .flatMap((namespace) => (namespace as protobuf.Namespace).nestedArray)
    .filter((definition) => definition instanceof protobuf.Type)
    .map((definition) => [definition.fullName.slice(1), createMessageType(definition)]),
);

/** Returns the codec for a name such as `mvccpb.KeyValue`. */
export function messageType(fullName: string): MessageType {
  const type = messageTypes.get(fullName);
  if (type === undefined) throw new Error(`etcd's schema has no message ${fullName}`);
  return type;
}

/** Describes the call with a path such as `/etcdserverpb.KV/Put`. */
export function rpc(grpcPath: string): Rpc {
  const [, serviceName = '', name = ''] = grpcPath.split('/');
  const service = definitions.lookupService(serviceName);
  const method = service.methods[name];
  if (method === undefined) throw new Error(`etcd's schema has no call ${grpcPath}`);
  const rule: HttpRule = method.parsedOptions?.[0]?.['(google.api.http)'] ?? {
    post: `/v3/${service.name}/${name}`.toLowerCase(),
  };
  return {
    request: messageType(method.resolvedRequestType!.fullName.slice(1)),
    response: messageType(method.resolvedResponseType!.fullName.slice(1)),
    streamsRequests: method.requestStream === true,
    jsonPaths: rule.additional_bindings === undefined ? [rule.post] : [rule.post, rule.additional_bindings.post],
  };
}
