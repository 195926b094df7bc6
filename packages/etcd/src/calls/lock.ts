// The Lock service.
import type { UnaryHandler } from '../call.ts';
import { codes, errors, StatusError } from '../status.ts';
import { acquire, type LockRequest, leave } from './lock-queue.ts';

const emptyKey = new StatusError(codes.unknown, errors.emptyKey.message);

export const lock: UnaryHandler<LockRequest, object> = async (call, request) => {
  const { key, revision } = await acquire(call, request, null);
  return { header: call.header(revision), key };
};

export const unlock: UnaryHandler<{ key: Uint8Array }, object> = async (call, { key }) => {
  if (key.length === 0) throw emptyKey;
  return { header: call.header(await leave(call, key, [])) };
};
