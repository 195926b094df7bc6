import { defaultTuning } from '@conclave/member';
import { Random } from '@conclave/member/in-memory';
import { type MemberRunSettings, memberSettingsFor } from '../settings.ts';

/** Returns the settings of a whole-member run in which the access rules change. */
export function rulesSettingsFor(seed: number, members: number | null, faultPhaseMs: number): MemberRunSettings {
  const random = new Random(seed).fork('access settings');
  const settings = memberSettingsFor(seed, members, faultPhaseMs);
  const exposure = random.pick(['open', 'insecure', 'insecure', 'enforced'] as const);
  const { batchHold, batchLinger, maxLeasesPerSecond, raft } = defaultTuning;
  return {
    ...settings,
    fullAtBytes: null,
    lasting: null,
    mutatesState: false,
    clients: { ...settings.clients, adapterShare: 0 },
    // A short log makes members skip revocations by installing a snapshot.
    keptLog: { ...settings.keptLog, entries: random.pick([1, 1, 20, 65_536]) },
    // Leases must expire on time, which a leader with tiny limits for that work cannot achieve.
    tuning: { ...settings.tuning, batchHold, batchLinger, maxLeasesPerSecond, raft },
    access: {
      exposure,
      initialMode: exposure === 'enforced' ? 'enforce' : random.pick(['off', 'observe', 'enforce'] as const),
      changeShare: random.pick([0.2, 0.5, 1]),
      intrudeEveryMs: random.pick([8, 25]),
    },
  };
}
