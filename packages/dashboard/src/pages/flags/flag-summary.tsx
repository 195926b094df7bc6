import {
  type Flag,
  hasRules,
  isUnambiguous,
  type Outcome,
  type Rule,
  reveal,
  writeCondition,
} from '@conclave/config/internal';
import type { JSX } from 'preact';

const maxValueLength = 60;

function shorten(text: string): string {
  return text.length > maxValueLength ? `${text.slice(0, maxValueLength)}…` : text;
}

/** Names a variant, with its value unless the name says it. */
export function describeVariant({ variants }: Flag, variant: string | null): string {
  if (variant === null) return 'the default in the code';
  const value = variants.get(variant) ?? '';
  const isObvious =
    value === variant || value === `"${variant}"` || /^(?:on true|off false)$/.test(`${variant} ${value}`);
  return isObvious ? variant : `${variant}: ${shorten(value)}`;
}

export function Variant({ flag, variant }: { readonly flag: Flag; readonly variant: string | null }): JSX.Element {
  const tone = flag.variants.get(variant ?? '') === 'true' ? 'good' : '';
  return <span class={`badge ${tone}`}>{describeVariant(flag, variant)}</span>;
}

/** Says who gets what, one line for each rule. */
export function FlagSummary({ flag }: { readonly flag: Flag }): JSX.Element {
  const { booleans, state, targeting } = flag;
  const lines = (
    <ul class={state === 'on' ? 'flag-summary' : 'flag-summary kept muted'}>
      {targeting.rules.map(({ conditions, outcome }, index) => (
        <li key={index}>
          If {conditions.map(describeCondition)}: {describeOutcome(flag, outcome)}
        </li>
      ))}
      <li>
        {targeting.rules.length === 0 ? 'Everyone' : 'Everyone else'}: {describeOutcome(flag, targeting.otherwise)}
      </li>
    </ul>
  );
  if (state === 'on') return lines;
  return (
    <div class="flag-summary">
      <p>
        Everyone: <Variant flag={flag} variant={state === 'off' ? (booleans?.off ?? null) : null} />
      </p>
      {hasRules(flag) ? <p class="muted">These rules are kept:</p> : null}
      {hasRules(flag) ? lines : null}
    </div>
  );
}

function describeCondition(condition: Rule['conditions'][number], index: number): JSX.Element {
  const and = index === 0 ? '' : ' and ';
  if ('json' in condition || !isUnambiguous(condition))
    return (
      <span>
        {and}
        <code>{shorten(reveal('json' in condition ? condition.json : writeCondition(condition)))}</code>
      </span>
    );
  return (
    <>
      {and}
      <strong>{condition.attribute}</strong> {condition.operator} <strong>{shorten(condition.text)}</strong>
    </>
  );
}

function describeOutcome(flag: Flag, outcome: Outcome): JSX.Element | JSX.Element[] {
  if ('json' in outcome) return <code>{shorten(outcome.json)}</code>;
  if ('variant' in outcome) return <Variant flag={flag} variant={outcome.variant} />;
  return outcome.shares.map(({ percent, variant }, index) => (
    <span key={index}>
      {index === 0 ? '' : ', '}
      <strong>{percent}%</strong> get <Variant flag={flag} variant={variant} />
    </span>
  ));
}
