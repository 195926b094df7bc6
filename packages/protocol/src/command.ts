// The payload of a log entry: the leader's timestamps and one or more commands.

import { author, emergency, reason, wallTimeMs } from './fields.ts';
import { supportedLevels } from './level.ts';
import { limits } from './limits.ts';
import { Identity } from './messages/requests.ts';
import { Review } from './review.ts';
import { list, nullable, struct } from './schema/composites.ts';
import { bytes, integer, string } from './schema/primitives.ts';
import type { Infer } from './schema/schema.ts';
import { SchemaViolation } from './schema/violation.ts';

/** The `connection` of a flow that lasts for one request only, such as an HTTP request. */
export const noConnection = 0;

/** Internal. Names who pays for a request: a client, and one of its connections. */
export interface Flow extends Infer<typeof Flow> {}
export const Flow = struct({
  /** `@` and the principal. Without credentials, an IPv4 address or the /64 network of an IPv6 address. */
  client: string(limits.maxClientNameBytes),
  /** Tells the client's connections apart. All its HTTP requests count as connection 0. */
  connection: integer(0, 0xffff),
});

/** Internal. A mutation and its sender. */
export interface Command extends Infer<typeof Command> {}
export const Command = struct({
  identity: Identity,
  author,
  reason,
  emergency,
  /** The client whose quota is charged. `null` for the leader's commands and for sessions, which store their client. */
  flow: nullable(Flow),
  /** The access rules under which the command was authorized. `null` if the client was not authenticated. */
  rulesIndex: nullable(integer(0)),
  /** `null` until the state machine has asked for a review. */
  review: nullable(Review),
  /** The operation, exactly as the client encoded it. */
  operation: bytes(0, limits.maxRaisedOperationBytes),
}).unroll((fields, reader) => ({
  identity: fields.identity.read(reader),
  author: fields.author.read(reader),
  reason: fields.reason.read(reader),
  emergency: fields.emergency.read(reader),
  flow: fields.flow.read(reader),
  rulesIndex: fields.rulesIndex.read(reader),
  review: fields.review.read(reader),
  operation: fields.operation.read(reader),
}));

/**
 * A member applies an entry and delivers its events without yielding to the event loop. A put can notify thousands of
 * watches, so a larger entry could delay heartbeats.
 */
export const maxEntryCommands = 64;

/** Internal. The payload of a log entry. Its commands are applied in order, and each succeeds or fails by itself. */
export interface EntryPayload extends Infer<typeof EntryPayload> {}
export const EntryPayload = struct({
  /** The cluster level that the leader had applied. A member stops at an entry above its `maxLevel`. */
  version: integer(1, supportedLevels.maxLevel),
  /** The state machine's clock. It never decreases, and advances only while there is a leader. */
  clusterTimeMs: integer(0),
  /** The leader's wall clock. For display only. */
  wallTimeMs,
  /** Either one command, or several for which `canShareEntry` is true. */
  commands: list(Command, maxEntryCommands),
}).where(({ commands }) => {
  if (commands.length === 0) throw new SchemaViolation('must not be empty', null, 'commands');
});
