import { type AccessRules, getAccessRules, type RuleChangeOptions } from '@conclave/client/internal';
import type { JSX } from 'preact';
import { ChangeDialog, type ChangeDialogProps, type ChangeOptions } from '../../change-dialog.tsx';
import { client } from '../../cluster/connection.ts';
import { changedMeanwhile } from '../keys/saving.tsx';

export interface RulesProps {
  readonly rules: AccessRules;
  readonly onClose: () => void;
}

interface RulesDialogProps extends RulesProps, Omit<ChangeDialogProps, 'basis' | 'change' | 'target'> {
  /** Lists the part of the rules that the change depends on, or returns `undefined` if its target does not exist. */
  readonly describe: (rules: AccessRules) => readonly string[] | undefined;
  readonly write: (options: RuleChangeOptions) => Promise<unknown>;
}

/** Confirms a change of the access rules. Changes to other parts of them do not conflict with it. */
export function RulesDialog({ describe, rules, write, ...dialog }: RulesDialogProps): JSX.Element {
  const basis = describe(rules)?.join('\n');
  const change = async (options: ChangeOptions): Promise<unknown> => {
    const latest = await getAccessRules(client, { signal: options.signal });
    if (describe(latest)?.join('\n') !== basis) throw new Error(changedMeanwhile);
    return write({ ...options, ifIndex: latest.index });
  };
  return <ChangeDialog {...dialog} target={null} basis={basis ?? null} change={change} />;
}
