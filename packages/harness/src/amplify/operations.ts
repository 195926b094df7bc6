// The operations of all APIs, derived from the same schemas as the fuzzer's requests.
import { toEtcdLease } from '@conclave/etcd/src/calls/lease-id.ts';
import { type Method, methodsByGrpcPath } from '@conclave/etcd/src/methods.ts';
import { isClientOperation, isQuery, type Welcome } from '@conclave/protocol';
import { ClientMessage } from '@conclave/protocol/src/messages/message.ts';
import { Identity } from '@conclave/protocol/src/messages/requests.ts';
import { Operation } from '@conclave/protocol/src/operations/operation.ts';
import { decodeExact } from '@conclave/protocol/src/schema/schema.ts';
import { StatsQuery } from '@conclave/protocol/src/stats.ts';
import { pack } from 'msgpackr';
import { generateGatewayRequest, generateGrpcRequest } from '../fuzz/etcd.ts';
import { type Api, generateApiRequest, type HttpRequest } from '../fuzz/http.ts';
import {
  allowedIn,
  controls,
  generate,
  isValid,
  messages,
  nameOf,
  type Presets,
  type Variant,
  variantsOf,
} from '../fuzz/native.ts';
import { distinct, type Genes, type ShapeValues } from './shape.ts';

interface Described {
  readonly body: Buffer;
  readonly describe: () => string | null;
}

/** A request that a well-behaved connection carries. */
export type PlainRequest = Described &
  (
    | { readonly transport: 'native'; readonly id: number | null }
    | (HttpRequest & { readonly transport: 'http' | 'grpc' })
  );

/** The behavior of one hostile connection. */
export interface Script {
  /** Returns the writes. Each waits for a response to the one before. */
  readonly render: (token: string) => readonly Buffer[];
  /** Its memory allowance, in multiples of that of a connection without TLS. */
  readonly weight: number;
  readonly isTls: boolean;
  readonly reads: boolean;
  readonly ending: 'stays' | 'ends' | 'resets' | 'garbles';
}

export type Request = PlainRequest | (Described & { readonly transport: 'connection'; readonly script: Script });

export interface ApiOperation<Generated extends Request = Request> {
  readonly name: string;
  readonly transport: Generated['transport'];
  /** Whether it can change the rules or settings for later probes. */
  readonly isAdministrative?: boolean;
  /** The request's `describe` returns `null` if it is known to be invalid. */
  readonly generate: (values: ShapeValues) => Generated;
}

export interface Shape {
  readonly operation: ApiOperation;
  readonly genes: Genes;
}

const administrative: ReadonlySet<Operation['type']> = new Set([
  'compact',
  'retentionSet',
  'memberAdd',
  'memberUpdate',
  'memberRole',
  'clusterSet',
  'clusterLevel',
  'rulesSet',
  'quotaSet',
  'namespaceSet',
  'lease',
  'leases',
  'leaseKeys',
  'locks',
  'lostHolds',
  'members',
  'rules',
  'quotas',
  'namespaces',
  'namespacesInUse',
]);

export function listOperations(api: Api, cluster: Welcome): ApiOperation<PlainRequest>[] {
  const example = (variant: Variant): Operation => ({ type: nameOf(variant) }) as Operation;
  const carried = allowedIn(Operation)
    .filter((variant) => isClientOperation(example(variant)))
    .map((variant): ApiOperation<PlainRequest> => {
      const carrier = messages.get(isQuery(example(variant)) ? 'query' : 'mutate')!;
      const isAdministrative = administrative.has(example(variant).type);
      return {
        name: `${isAdministrative ? 'admin' : 'native'} ${nameOf(variant)}`,
        transport: 'native',
        isAdministrative,
        generate: (values) => generateNative(values, carrier, pack(generate(values, variant, '', {}))),
      };
    });
  const native = controls.map(
    (message): ApiOperation<PlainRequest> => ({
      name: `native ${nameOf(message)}`,
      transport: 'native',
      generate: (values) => generateNative(values, message, null),
    }),
  );
  const http = api.map(
    (operation): ApiOperation<PlainRequest> => ({
      name: `HTTP ${operation.method} ${operation.template}`,
      transport: 'http',
      generate: (values) => overHttp(generateApiRequest(values, [operation])),
    }),
  );
  const leaseOffset = toEtcdLease(cluster, 0);
  const etcd = [...methodsByGrpcPath.values()].flatMap((method): ApiOperation<PlainRequest>[] => [
    {
      name: `gRPC ${method.path}`,
      transport: 'grpc',
      generate: (values) => {
        const request = generateGrpcRequest(Object.assign(values, { leaseOffset }), method);
        return { ...request, transport: 'grpc', describe: () => describeCall(method, request.body) };
      },
    },
    ...method.jsonPaths.slice(0, 1).map(
      (): ApiOperation<PlainRequest> => ({
        name: `JSON ${method.path}`,
        transport: 'http',
        generate: (values) => overHttp(generateGatewayRequest(Object.assign(values, { leaseOffset }), method)),
      }),
    ),
  ]);
  return [...carried, ...native, ...http, ...etcd];
}

function generateNative(values: ShapeValues, message: Variant, operation: Buffer | null): PlainRequest {
  const id = distinct();
  const presets: Presets = {
    [`${nameOf(message)}.id`]: () => id,
    'watchCreate.watch': () => id,
    'statsRequest.query': () => pack(generate(values, StatsQuery, '', {})),
    identity: () => generate(values, values.random.chance(0.5) ? variantsOf(Identity)[1]! : Identity, '', presets),
    'session.session': () => values.session.id,
    'session.sequence': () => values.nextSequence(),
    'session.acknowledgedBelow': () => values.session.acknowledgedBelow,
    'session.epoch': () => 0,
    operation: () => operation,
  };
  const body = pack(generate(values, message, '', presets));
  const describe = (): string | null => {
    if (!isValid(ClientMessage, body) || (operation !== null && !isValid(Operation, operation))) return null;
    return abridge({
      ...decodeExact(ClientMessage, body),
      ...(operation && { operation: decodeExact(Operation, operation) }),
    });
  };
  const hasResponse = 'id' in message.shape.fields || nameOf(message) === 'watchCreate';
  return { transport: 'native', id: hasResponse ? id : null, body, describe };
}

function overHttp(request: HttpRequest): PlainRequest {
  const { body, headers, path } = request;
  const describe = (): string =>
    [path, ...headers.slice(1), body].map((part) => shorten(part.toString().replaceAll('\n', ' '), 200)).join(' ');
  return { ...request, transport: 'http', describe };
}

/** Describes the first message. Returns `null` if there is none, or it is nested too deeply. */
function describeCall({ request }: Method, body: Buffer): string | null {
  try {
    return abridge(request.definition.decode(body.subarray(5, 5 + body.readUInt32BE(1))));
  } catch {
    return null;
  }
}

/** Shows only the first element of each list, and the start of each string. */
function abridge(value: unknown): string {
  if (value instanceof Uint8Array) return abridge(Buffer.from(value).toString('latin1'));
  if (typeof value === 'string') return JSON.stringify(shorten(value, 24)).replaceAll(/[\x7f-\xff]/g, '·');
  if (Array.isArray(value)) return value.length === 0 ? '[]' : `[${value.length} × ${abridge(value[0])}]`;
  if (typeof value !== 'object' || value === null) return String(value);
  const fields = Object.entries(value).filter(([, inner]) => inner !== null);
  return `{${fields.map(([name, inner]) => `${name}: ${abridge(inner)}`).join(', ')}}`;
}

function shorten(text: string, maxLength: number): string {
  return text.length > maxLength ? `${text.slice(0, maxLength)}… (${text.length})` : text;
}
