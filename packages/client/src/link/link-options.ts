import type { ConclaveError } from '@conclave/formats';
import type { Welcome } from '@conclave/protocol';
import type { Connection } from './connection.ts';
import type { CredentialSource } from './credentials.ts';
import type { ClientState } from './status.ts';

/** The settings of the link, and what it needs from the rest of the client. */
export interface LinkOptions {
  readonly endpoints: readonly string[];
  readonly author: string | null;
  readonly preferLeader?: boolean | undefined;
  readonly credentials: CredentialSource;
  /** Called for each refusal of the latest credentials, once every address has been tried. The link keeps trying. */
  readonly unauthenticated: (error: ConclaveError) => void;
  /** Returns how long an open connection may take to answer, and an election to end, before the link dials again. */
  readonly patienceMs: () => number;
  /** Returns one of the client's sessions, or `null`. */
  readonly liveSession: () => number | null;
  /** Called whenever a connection that is not in use has answered. Throws `ProtocolError` to end it. */
  readonly answered: (connection: Connection, welcome: Welcome) => void;
  readonly isOverdue: () => boolean;
  readonly beforeFrame: () => void;
  readonly stateChanged: (state: ClientState, error: ConclaveError | null) => void;
  /** Called when waiting will not help: every address rejects this client, or they belong to two clusters. */
  readonly rejected: (error: ConclaveError) => void;
  /** Called after each failed attempt while every address refuses connections. The link keeps trying. */
  readonly refused: () => void;
  readonly lacksQuorum: () => boolean;
}
