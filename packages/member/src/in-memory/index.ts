// In-process clusters with memory disks and virtual time, for the simulator, the playground and `@conclave/testing`.
export { decodePeerFrame } from '../peers/codec.ts';
export { decodeRepairAnswer } from '../repair/messages.ts';
export { fakeSignatures } from './fake-signatures.ts';
export {
  clientUrlOf,
  clientUrls,
  MemberCluster,
  type MemberClusterOptions,
  peerUrlOf,
  type World,
} from './member-cluster.ts';
export { VirtualProcess } from './process.ts';
export { Random } from './random.ts';
export { type ScheduledEvent, VirtualScheduler } from './scheduler.ts';
export { type Packet, type Path, VirtualTime } from './virtual-time.ts';
