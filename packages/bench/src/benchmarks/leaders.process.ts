// Leads an election until it is told to end. It prints `leading`, and ends in the given way at SIGUSR2.
//
//   leaders.process.ts conclave|etcd ENDPOINTS ELECTION ENDING
import { connect } from '@conclave/client';
import { Etcd3 } from 'etcd3';
import { campaignInConclave, campaignInEtcd, type Ending } from './leaders-endings.ts';

const [system, endpoints = '', name = '', ending] = process.argv.slice(2);

async function lead(): Promise<() => Promise<void>> {
  if (system === 'etcd') return campaignInEtcd(new Etcd3({ hosts: endpoints.split(',') }), name);
  return campaignInConclave(await connect({ endpoints: endpoints.split(',') }), name);
}

const resign = await lead();
const endings: Readonly<Record<Ending, () => unknown>> = {
  'resigns first': async () => resign().then(() => process.exit(0)),
  'process.exit()': () => process.exit(0),
  'uncaught exception': () => {
    throw new Error('a bug');
  },
  'unhandled rejection': async () => Promise.reject(new Error('a bug')),
  SIGKILL: () => process.kill(process.pid, 'SIGKILL'),
};
process.on('SIGUSR2', () => void endings[ending as Ending]());
console.log('leading');
