// One instance of a service, with the bugs behind several public outages. Prints the name of each value that it gets.
// Arguments: ID TTL_MS.
import { existsSync, writeSync } from 'node:fs';
import { connect, type StandardSchema } from '@conclave/client';
import { instance } from '@conclave/config';

export interface Settings {
  readonly name: string;
  /** The service crashes if this is `null`. */
  readonly region?: string | null;
  /** The service reads past the end of a buffer if there are more than 20. */
  readonly inputs?: number;
  /** The service has room for 200. */
  readonly features?: readonly number[];
  /** A regular expression that the service matches against requests. */
  readonly pattern?: string;
  /** Requests fail if this is `gone`. */
  readonly backend?: string;
  /** The service shuts down cleanly if this is set. */
  readonly retired?: boolean;
  /** The service knows only format 1 if the file `ID.outdated` exists. */
  readonly format?: number;
}

const [id = '', ttlMs] = process.argv.slice(2);
const maxFeatures = 200;

function findProblem({ features = [], format = 1 }: Settings): string | null {
  if (features.length > maxFeatures) return `${features.length} features, the limit is ${maxFeatures}`;
  return format > 1 && existsSync(`${id}.outdated`) ? `unknown format ${format}` : null;
}

const schema: StandardSchema<unknown, Settings> = {
  '~standard': {
    version: 1,
    vendor: 'test',
    validate: (value) => {
      const message = findProblem(value as Settings);
      return message === null ? { value: value as Settings } : { issues: [{ message }] };
    },
  },
};

/** Runs outside the listener, where the SDK cannot catch anything. */
function handleRequest({ inputs = 0, pattern = '', region = 'eu' }: Settings): void {
  (region as string).toUpperCase();
  if (inputs > 20) process.kill(process.pid, 'SIGKILL');
  new RegExp(pattern).test(`${'x'.repeat(100)}!`);
}

function use(settings: Settings): void {
  writeSync(1, `${settings.name}\n`);
  setImmediate(handleRequest, settings);
  if (settings.retired === true) void shutDown();
}

async function shutDown(): Promise<void> {
  await client.close();
  process.exit(0);
}

function health(): void {
  if (config.value.backend === 'gone') throw new Error('85% of requests fail');
}

const client = await connect({ timeoutMs: 30_000 });
const config = await client.config('service', schema, { rollout: instance({ id, ttlMs: Number(ttlMs), health }) });
process.on('SIGTERM', () => void shutDown());
use(config.value);
config.on('change', ({ value }) => use(value));
