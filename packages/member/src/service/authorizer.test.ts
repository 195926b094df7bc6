import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ProtocolError } from '@conclave/protocol';
import { stub, stubContext } from '../../testing/stubs.ts';
import type { AccessControl } from '../access/access-control.ts';
import { Authorizer } from './authorizer.ts';
import type { Call } from './calls.ts';
import type { Request } from './request.ts';
import type { ServiceClient } from './service-client.ts';

test('a call that is submitted from the reply to a parked call gets a read barrier of its own', () => {
  const barriers: ((isCurrent: boolean) => void)[] = [];
  const denied: number[] = [];
  const access = stub<AccessControl>({ context: stubContext(), catchUp: (done) => void barriers.push(done) });
  const client = stub<ServiceClient>({
    caller: {
      check: () => ({ permission: 'cluster read', range: null }),
      deny: () => new ProtocolError('PERMISSION_DENIED', 'no'),
    },
    charge: () => {},
  });
  const serve = (request: Request, call: Call): void => {
    try {
      authorizer.allows(request, call, null);
    } catch {
      if (denied.push(request.id) === 1) submit(2);
    }
  };
  const submit = (id: number): void => serve(stub<Request>({ id, client }), { type: 'statusRequest', id });
  const authorizer = new Authorizer(access, serve);

  submit(1);
  barriers.shift()?.(true);
  assert.deepEqual(denied, [1]);
  barriers.shift()?.(true);
  assert.deepEqual([denied, barriers], [[1, 2], []]);
});
