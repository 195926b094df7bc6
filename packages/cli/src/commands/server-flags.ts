import type { Arguments, Option } from '../command.ts';
import { UsageError } from '../exit.ts';

/** Timing flags shared by `server` and `dev`. */
export const timeOptions: Readonly<Record<string, Option>> = {
  'heartbeat-ms': { type: 'string', value: 'MS', help: 'Raft heartbeat interval', default: '100' },
  'election-ms': { type: 'string', value: 'MS', help: 'Raft election timeout', default: '1000' },
};

/** Flags that control HTTP and browser access. Other clients are not restricted. */
export const allowOptions: Readonly<Record<string, Option>> = {
  'allow-host': {
    type: 'string',
    multiple: true,
    value: 'NAME',
    help: 'allow this HTTP host name, or .NAME to include subdomains',
  },
  'allow-origin': {
    type: 'string',
    multiple: true,
    value: 'URL',
    help: 'allow web pages from this origin',
  },
};

const maxElectionMs = 60_000;
const heartbeatsPerElection = 3;

export function parseTiming(parsed: Arguments): { readonly heartbeatMs: number; readonly electionMs: number } {
  const heartbeatMs = parsed.number('heartbeat-ms', 5, maxElectionMs, 100);
  const electionMs = parsed.number('election-ms', 10, maxElectionMs, 1_000);
  if (electionMs < heartbeatMs * heartbeatsPerElection) {
    throw new UsageError(
      `--election-ms must be at least ${heartbeatsPerElection} times --heartbeat-ms (${heartbeatMs}), got ${electionMs}`,
    );
  }
  return { heartbeatMs, electionMs };
}

const logLevels = ['debug', 'info', 'warn', 'error', 'silent'] as const;
type LogLevel = (typeof logLevels)[number];

export function logLevelOption(fallback: LogLevel): Readonly<Record<string, Option>> {
  const help = `${logLevels.slice(0, -1).join(', ')} or ${logLevels.at(-1)}`;
  return { 'log-level': { type: 'string', value: 'LEVEL', help, default: fallback } };
}

export function parseLogLevel(parsed: Arguments, fallback: LogLevel): LogLevel {
  return parsed.choice('log-level', logLevels) ?? fallback;
}

const logFormats = ['json', 'text'] as const;

export const logFormatOption: Readonly<Record<string, Option>> = {
  'log-format': { type: 'string', value: 'FORMAT', help: 'json or text', default: 'json' },
};

export function parseLogFormat(parsed: Arguments): (typeof logFormats)[number] {
  return parsed.choice('log-format', logFormats) ?? 'json';
}

export interface MemberFlag {
  readonly id: number;
  readonly clientUrl: string;
  readonly peerUrl: string;
}

export function parseMember(text: string): MemberFlag {
  const match = /^(?<id>\d+)=(?<client>[^,]+),(?<peer>[^,]+)$/.exec(text);
  const { id, client, peer } = match?.groups ?? {};
  if (id === undefined || client === undefined || peer === undefined) {
    throw new UsageError(
      `--member must be ID=CLIENT_URL,PEER_URL such as 1=ws://127.0.0.1:7401,ws://127.0.0.1:7501, got ${JSON.stringify(text)}`,
    );
  }
  return { id: Number(id), clientUrl: client, peerUrl: peer };
}
