import assert from 'node:assert/strict';
import { once } from 'node:events';
import type { Socket } from 'node:net';
import { type Duplex, PassThrough } from 'node:stream';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { clientAdmission } from '../../testing/admission.ts';
import { RecordStream } from '../tls/record-stream.ts';
import type { PortAdmission } from './flow.ts';
import { GrpcStream } from './grpc-stream.ts';
import { HttpStream } from './http-stream.ts';

/** A whole TLS record, which the other streams treat as any other bytes. */
const input = Buffer.from([0x17, 3, 3, 0, 2, 0xaa, 0xbb]);

const streams: Readonly<Record<string, (socket: Socket, admission: PortAdmission) => Duplex>> = {
  HTTP: (socket, admission) => new HttpStream(socket, admission, () => true),
  TLS: (socket, admission) => new RecordStream(socket, admission, Buffer.alloc(0), input.length),
  gRPC: (socket, admission) => new GrpcStream(socket, input, admission),
};

for (const [protocol, wrap] of Object.entries(streams))
  test(`a closed ${protocol} connection does not wait for a turn, which would keep its input in memory`, async () => {
    const turns: (() => void)[] = [];
    const admission = clientAdmission((turn) => void turns.push(turn));
    const { scheduler } = admission;
    const createTask = scheduler.task.bind(scheduler);
    let steps = 0;
    scheduler.task = (flow, kind, step) => createTask(flow, kind, () => ++steps > 0 && step());
    const socket = new PassThrough();
    wrap(socket as unknown as Socket, admission).resume();
    await nextTurn();
    socket.write(input);
    await nextTurn();
    assert.notEqual(turns.length, 0);
    await once(socket.destroy(), 'close');
    steps = 0;
    for (const turn of turns) turn();
    assert.equal(steps, 0);
  });
