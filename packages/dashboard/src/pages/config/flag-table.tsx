import type { Entry } from '@conclave/client';
import type { JSX } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { may } from '../../auth/user.ts';
import { RowAction, SearchBox } from '../../design/controls.tsx';
import { Callout } from '../../design/feedback.tsx';
import { SaveDialog } from '../keys/saving.tsx';
import { type Flag, readFlags, type Setting, switchFlag } from './flags.ts';

const decoder = new TextDecoder('utf-8', { ignoreBOM: true });
const maxValueLength = 40;

export function FlagTable({ entry, name }: { readonly name: string; readonly entry: Entry }): JSX.Element {
  const flags = useMemo(() => readFlags(decoder.decode(entry.value)), [entry]);
  const [searchText, setSearchText] = useState('');
  const [switching, setSwitching] = useState<string | null>(null);
  const selected = flags.find((flag) => flag.name === switching);
  const shown = flags.filter((flag) => flag.name.toLowerCase().includes(searchText.toLowerCase()));
  return (
    <>
      <SearchBox label="Search flags" onSearch={setSearchText} />
      <table class="table flags" aria-label="Flags">
        <thead>
          <tr>
            <th>Flag</th>
            <th colSpan={2}>Applications get</th>
          </tr>
        </thead>
        <tbody>
          {shown.map((flag) => (
            <tr key={flag.name}>
              <td class="mono">{flag.name}</td>
              <td>{describe(flag, flag.setting)}</td>
              <td class="number">
                {may.value.writeKey(name) ? (
                  <RowAction text="Switch" subject={flag.name} onClick={() => setSwitching(flag.name)} />
                ) : null}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
      {selected && <SwitchDialog name={name} entry={entry} flag={selected} onClose={() => setSwitching(null)} />}
    </>
  );
}

function describe({ defaultVariant, variants }: Flag, setting: Setting): JSX.Element {
  const badge = (variant: string | null): JSX.Element | string => {
    const value = variants.get(variant ?? '') ?? '';
    if (variant === null) return 'the default in their code';
    const text = value === variant || value.length > maxValueLength ? variant : `${variant}: ${value}`;
    return <span class={`badge ${value === 'true' ? 'good' : ''}`}>{text}</span>;
  };
  if (setting.kind === 'variant') return <span>{badge(setting.variant)} for everyone</span>;
  if (setting.kind === 'targeted') return <span>what targeting selects, or else {badge(defaultVariant)}</span>;
  return <span>the default in their code{setting.kind === 'disabled' ? ' (disabled)' : null}</span>;
}

interface SwitchDialogProps {
  readonly name: string;
  /** The live entry. The switch applies to it, so it keeps a concurrent change to another flag. */
  readonly entry: Entry;
  readonly flag: Flag;
  readonly onClose: () => void;
}

function SwitchDialog({ entry, flag, name, onClose }: SwitchDialogProps): JSX.Element {
  const choices: Setting[] = [
    ...[...flag.variants.keys()].map((variant) => ({ kind: 'variant', variant }) as const),
    ...(flag.hasTargeting ? [{ kind: 'targeted' } as const] : []),
    { kind: 'disabled' },
  ];
  const isSame = (a: Setting, b: Setting): boolean => JSON.stringify(a) === JSON.stringify(b);
  // Switching off is the urgent case, so `false` is preselected unless everyone has it already.
  const [setting, setSetting] = useState(() => {
    const others = choices.filter((choice) => !isSame(choice, flag.setting));
    const off = others.find((choice) => choice.kind === 'variant' && flag.variants.get(choice.variant) === 'false');
    return off ?? others[0] ?? flag.setting;
  });
  const value = new TextEncoder().encode(switchFlag(decoder.decode(entry.value), flag, setting));
  return (
    <SaveDialog
      title={`Switch ${flag.name}?`}
      action="Switch"
      name={name}
      entry={entry}
      value={value}
      onClose={onClose}
    >
      <fieldset class="flag-choices">
        <legend>Applications get</legend>
        {choices.map((choice, index) => (
          <label key={index} class="check">
            <input type="radio" name="setting" checked={isSame(choice, setting)} onChange={() => setSetting(choice)} />
            {describe(flag, choice)}
          </label>
        ))}
      </fieldset>
      {setting.kind === 'disabled' ? (
        <Callout tone="warn">
          Disabled does not mean off. Each application gets the default that its code passes, even if that is{' '}
          <code>true</code>.
        </Callout>
      ) : null}
      {setting.kind === 'variant' && flag.hasTargeting ? (
        <Callout tone="warn">
          This removes the flag’s targeting rules, which would override the variant. The history keeps them.
        </Callout>
      ) : null}
    </SaveDialog>
  );
}
