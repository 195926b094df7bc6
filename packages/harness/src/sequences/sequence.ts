// Draws everything that happens on one connection, from the handshake to the ending.
import { createSecureContext, type SecureContext } from 'node:tls';
import type { KeyedCertificate } from '@conclave/server/src/tls/certificates.ts';
import type { Principal } from '../amplify/measured-member.ts';
import { repeat } from '../attacks/grpc-frames.ts';
import type { HistoryRandom } from '../history/testing/random.ts';
import { type Connection, plainRecord, recordTypes, type Turns } from './connection.ts';
import { http1, http2, type Message, randomBytes, webSocket } from './messages.ts';
import { oddCertificate } from './odd-certificate.ts';

export interface Step {
  readonly name: string;
  readonly run: (connection: Connection) => Turns;
}

export interface Sequence {
  readonly port: 'port' | 'peerPort';
  readonly sender: string;
  readonly steps: readonly Step[];
}

export interface Credentials {
  readonly certificate: KeyedCertificate;
  readonly hasClientCa: boolean;
  tokenOf(principal: Principal): string;
}

const maxRepeatedBytes = 131_072;
const anonymous: readonly [string, SecureContext][] = [
  ['no certificate', createSecureContext()],
  ['no certificate', createSecureContext()],
  ['version 1.2', createSecureContext({ maxVersion: 'TLSv1.2' })],
];

export function drawSequence(random: HistoryRandom, credentials: Credentials): Sequence {
  const port = random.chance(0.15) ? 'peerPort' : 'port';
  const sender = random.pick(['stranger', 'forger', 'holder', 'holder', 'root'] as const);
  const token = sender === 'stranger' ? null : sender === 'forger' ? 'forged' : credentials.tokenOf(sender);
  const speak = random.pick([http1, http1, http2, http2, http2, webSocket]);
  const isPeer = port === 'peerPort' && random.chance(0.8);
  const { opening, ordinary, rare } = isPeer ? webSocket(random, token, 'conclave-peer.v1') : speak(random, token);
  const isTls = port === 'peerPort' || random.chance(0.5);

  const steps = [
    step('connect', function* ({ tcp }) {
      while (tcp.connecting) yield;
    }),
  ];
  if (isTls) {
    const isAsked = port === 'peerPort' || credentials.hasClientCa;
    const hasCertificate = isAsked && random.chance(isPeer ? 0.8 : 0.2);
    const [name, secureContext] = hasCertificate
      ? oddCertificate(random, credentials.certificate)
      : random.pick(anonymous);
    const ALPNProtocols = random.pick([[], ['h2'], ['h2', 'http/1.1'], ['http/1.1'], ['\xff', 'h2']]);
    if (random.chance(0.04)) steps.push(damage(random));
    steps.push(
      act(`start TLS with ${name} and ALPN [${ALPNProtocols.join()}]`, (it) =>
        it.startTls({ secureContext, ALPNProtocols }),
      ),
    );
    if (random.chance(0.1)) steps.push(wait(random), random.pick([damage, disturbTls, end])(random));
    steps.push(step('finish the handshake', (it) => it.finishHandshake()));
  }
  for (const message of opening) steps.push(send(message), ...(random.chance(0.6) ? [wait(random)] : []));
  // Most faults end the connection, so some sequences have few and get far.
  const faultShare = random.pick([0.02, 0.05, 0.2]);
  const waitShare = random.pick([0.1, 0.5, 0.9]);
  for (let left = random.pick([1, 1, 2, 3, 5, 8, 12]); left > 0; left--) {
    const message = random.pick(random.chance(2 * faultShare) ? rare : ordinary)();
    steps.push(send(random.chance(faultShare) ? distort(random, message) : message));
    if (random.chance(waitShare)) steps.push(wait(random));
    if (random.chance(faultShare))
      steps.push(random.pick(isTls ? [disturbTls, disturbTls, damage, stall] : [stall])(random));
  }
  if (random.chance(0.7)) steps.push(wait(random));
  steps.push(random.pick(isTls ? [end, disturbTls] : [end])(random), wait(random));
  return { port, sender, steps };
}

/** Returns a step that first sends the messages before it. */
function step(name: string, run: Step['run']): Step {
  return {
    name,
    run: (connection) => {
      connection.flush();
      return run(connection);
    },
  };
}

function* turns(count: number): Turns {
  for (let i = 0; i < count; i++) yield;
}

function act(name: string, action: (connection: Connection) => unknown): Step {
  return step(name, (connection) => {
    action(connection);
    return turns(0);
  });
}

function send([name, bytes]: Message): Step {
  return {
    name: `send ${name}`,
    run: (connection) => {
      connection.send(bytes);
      return turns(0);
    },
  };
}

function wait(random: HistoryRandom): Step {
  const count = random.pick([0, 1, 1, 2, 3, 4, 6]);
  if (random.chance(0.4)) return step(`wait ${count} turns`, () => turns(count));
  return step(`wait for a response and ${count >> 1} turns`, function* (connection) {
    yield* connection.awaitResponse();
    yield* turns(count >> 1);
  });
}

function stall(random: HistoryRandom): Step {
  return random.chance(0.7) ? act('stop reading', ({ tcp }) => tcp.pause()) : act('read', ({ tcp }) => tcp.resume());
}

function distort(random: HistoryRandom, [name, bytes]: Message): Message {
  const at = random.integer(0, bytes.length - 1);
  const count = Math.min(random.pick([2, 30, 1_200]), Math.ceil(maxRepeatedBytes / bytes.length));
  return random.pick<Message>([
    [`${name}, ${count} times`, repeat(bytes, count)],
    [`${name}, cut at byte ${at}`, bytes.subarray(0, at)],
    [`${name}, with another byte ${at}`, Buffer.from(bytes).fill(random.integer(0, 255), at, at + 1)],
  ]);
}

function damage(random: HistoryRandom): Step {
  const [share, value] = [random.next(), random.integer(0, 255)];
  const at = ({ length }: Buffer): number => Math.floor(share * length);
  const [name, change] = random.pick<[string, Connection['damage']]>([
    ['change a byte of', (bytes) => Buffer.from(bytes).fill(value, at(bytes), at(bytes) + 1)],
    ['cut', (bytes) => bytes.subarray(0, at(bytes))],
    ['repeat', (bytes) => repeat(bytes, 2)],
  ]);
  return act(`${name} the next write`, (connection) => (connection.damage = change));
}

function disturbTls(random: HistoryRandom): Step {
  const type = random.pick(Object.values(recordTypes));
  const junk = randomBytes(random, random.pick([0, 1, 30, 30]));
  const alert = Buffer.of(random.pick([1, 2]), random.pick([0, 0, 40, 90]));
  const message = Buffer.of(random.pick([0, 1, 4, 11, 13, 20]), 0, 0, junk.length, ...junk);
  const isMutual = random.chance(0.8);
  return random.pick([
    act(`send ${junk.length} unencrypted bytes of record type ${type}`, (it) => it.write(plainRecord(type, junk))),
    act(`send ${junk.length} bytes of record type ${type}`, (it) => it.sendRecord(type, junk)),
    act(`send the alert ${alert.join()}`, (it) => it.sendRecord(recordTypes.alert, alert)),
    act(`send the handshake message ${message[0]}`, (it) => it.sendRecord(recordTypes.handshake, message)),
    act(`update ${isMutual ? 'both keys' : 'the key'}`, (it) => it.updateKey(isMutual)),
    act('renegotiate', (it) => it.renegotiate()),
    act('end TLS', ({ tls }) => tls?.end()),
  ]);
}

function end(random: HistoryRandom): Step {
  return random.pick([
    act('reset', (connection) => connection.reset()),
    act('close', ({ tcp }) => tcp.destroy()),
    act('end', ({ tcp }) => tcp.end()),
    act('send garbage', (connection) => connection.write(Buffer.alloc(64, 0xff))),
    act('stay', () => {}),
  ]);
}
