import { rulesSettingsFor } from './access/settings.ts';
import { configSettingsFor } from './config/settings.ts';
import { repairSettingsFor } from './repair/settings.ts';
import { type MemberRunSettings, memberSettingsFor } from './settings.ts';

/** A kind of whole-member run, named after its command-line flag. */
export type MemberMode = 'whole' | 'rules' | 'config' | 'repair';

type SettingsFor = (seed: number, members: number | null, faultPhaseMs: number) => MemberRunSettings;

/** The functions that derive a run's settings from its seed. */
export const modeSettings: Readonly<Record<MemberMode, SettingsFor>> = {
  whole: memberSettingsFor,
  rules: rulesSettingsFor,
  config: configSettingsFor,
  repair: repairSettingsFor,
};
