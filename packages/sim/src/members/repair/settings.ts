import { Random } from '@conclave/member/in-memory';
import { type MemberRunSettings, memberSettingsFor } from '../settings.ts';

/** Returns the settings of a whole-member run in which disks are damaged, wiped and copied. */
export function repairSettingsFor(seed: number, members: number | null, faultPhaseMs: number): MemberRunSettings {
  const random = new Random(seed).fork('repair settings');
  const settings = memberSettingsFor(seed, members ?? random.pick([3, 3, 3, 4, 5, 5]), faultPhaseMs);
  const { clients, operator, rogues, tuning } = settings;
  return {
    ...settings,
    fullAtBytes: null,
    lasting: null,
    mutatesState: false,
    // A repair takes seconds, which heartbeats and load would make expensive.
    heartbeatMs: 100,
    electionMs: random.pick([400, 1_000]),
    clients: { ...clients, count: 2, operationsPerSecond: 15, adapterShare: 0, maxValueBytes: 24 },
    rogues: { ...rogues, count: 0 },
    operator: { ...operator, changeEveryMs: 5 * operator.changeEveryMs },
    tuning: { ...tuning, repairSilenceElections: 1, rejoinSilenceElections: 4 },
    repair: {
      damageEveryMs: random.pick([1_000, 2_000, 4_000]),
      crashShare: random.pick([0, 0.2, 0.5]),
      impostorShare: random.pick([0, 0.3, 0.8]),
      diskFaultEveryMs: random.pick([Number.POSITIVE_INFINITY, 3_000, 8_000]),
    },
  };
}
