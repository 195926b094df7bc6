import type { JSX } from 'preact';
import { Field } from '../../design/controls.tsx';
import type { Settings } from './policy-settings.ts';

export interface PolicyFieldsProps {
  readonly value: Settings;
  readonly onChange: (value: Settings) => void;
}

/** The settings of a policy. A field appears once the one that it depends on is set. */
export function PolicyFields({ onChange, value }: PolicyFieldsProps): JSX.Element {
  const has = (name: keyof Settings): boolean => value[name].trim() !== '';
  const field = (name: keyof Settings, label: string, hint: string, range?: object): JSX.Element => (
    <Field label={label} hint={hint}>
      <input
        class="input"
        {...range}
        value={value[name]}
        onInput={({ currentTarget }) => onChange({ ...value, [name]: currentTarget.value })}
      />
    </Field>
  );
  return (
    <>
      {field('approval', 'Approval', 'The role of the second person who must approve, such as admin. Empty for none.')}
      {has('approval') && field('people', 'Identity provider', 'Optional. The issuer with which both must sign in.')}
      {has('approval') &&
        has('people') &&
        field('allowedAuthors', 'Other authors', 'Optional. Principals that may also propose, separated by commas.')}
      {field('steps', 'Steps', 'Labels or shares of the instances, such as tier=canary, 25%. Empty for all at once.')}
      {has('steps') && field('bakeSeconds', 'Bake time', 'Seconds that an instance must stay healthy.', seconds)}
      {has('steps') && field('maxFailedPercent', 'Failures', 'A release rolls back above this percentage.', percent)}
      {field('recipients', 'Recipients', 'Public keys from age-keygen that may read secrets, separated by commas.')}
    </>
  );
}

const seconds = { type: 'number', min: 0, step: 'any' };
const percent = { type: 'number', min: 0, max: 99 };
