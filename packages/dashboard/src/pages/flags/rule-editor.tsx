import {
  type Condition,
  type Flag,
  inputFor,
  itemsOf,
  type Outcome,
  operators,
  type Rule,
  type Split,
  type Targeting,
  weightsPerPercent,
  withShare,
} from '@conclave/config/internal';
import type { JSX } from 'preact';
import { formatCount } from '../../design/format.ts';
import { Icon } from '../../design/icon.tsx';
import { describeVariant } from './flag-summary.tsx';
import { pasteAsList } from './pasted-list.ts';

interface EditorProps<T> {
  readonly flag: Flag;
  readonly value: T;
  readonly onChange: (value: T) => void;
}

const blank: Condition = { attribute: '', operator: 'is', text: '' };

/** A form for a flag's rules. Parts that have no simple form are shown as JSON, and saved unchanged. */
export function TargetingEditor({ flag, onChange, value }: EditorProps<Targeting>): JSX.Element {
  const { defaultVariant, otherwise, rules } = value;
  const setRules = (next: readonly Rule[]): void => onChange({ ...value, rules: next });
  const added = {
    conditions: [blank],
    outcome: { variant: flag.booleans?.on ?? [...flag.variants.keys()][0] ?? null },
  };
  const canYieldNothing = [otherwise, ...rules.map(({ outcome }) => outcome)].some((each) => !('variant' in each));
  return (
    <>
      {rules.map((rule, index) => (
        <fieldset key={index} class="flag-rule" aria-label={`Rule ${index + 1}`}>
          <RuleEditor
            flag={flag}
            value={rule}
            onChange={(next) =>
              setRules(next.conditions.length > 0 ? rules.with(index, next) : rules.toSpliced(index, 1))
            }
            onMoveUp={index === 0 ? null : () => setRules(rules.toSpliced(index, 1).toSpliced(index - 1, 0, rule))}
          />
        </fieldset>
      ))}
      <div class="toolbar">
        <button type="button" class="button" onClick={() => setRules([...rules, added])}>
          <Icon name="add" /> Add rule
        </button>
        {rules.length > 1 ? <span class="muted">The first rule that matches decides.</span> : null}
      </div>
      <fieldset class="flag-rule" aria-label="Everyone else">
        <OutcomeEditor
          label={rules.length === 0 ? 'Everyone gets' : 'Everyone else gets'}
          flag={flag}
          value={otherwise}
          onChange={(next) => onChange({ ...value, otherwise: next })}
        />
        {canYieldNothing ? (
          <VariantSelect
            label="Users without an ID get"
            flag={flag}
            value={defaultVariant}
            onChange={(next) => onChange({ ...value, defaultVariant: next })}
          />
        ) : null}
      </fieldset>
    </>
  );
}

function RuleEditor(props: EditorProps<Rule> & { readonly onMoveUp: (() => void) | null }): JSX.Element {
  const { flag, onChange, onMoveUp, value } = props;
  const { conditions, outcome } = value;
  const set = (next: Rule['conditions']): void => onChange({ outcome, conditions: next });
  return (
    <>
      {conditions.map((condition, index) => (
        <div key={index} class="flag-condition">
          <span>{index === 0 ? 'If' : 'and'}</span>
          {'json' in condition ? (
            <code>{condition.json}</code>
          ) : (
            <ConditionEditor value={condition} onChange={(next) => set(conditions.with(index, next))} />
          )}
          <button
            type="button"
            class="button quiet icon-only"
            aria-label={conditions.length === 1 ? 'Remove rule' : 'Remove condition'}
            onClick={() => set(conditions.toSpliced(index, 1))}
          >
            <Icon name="close" />
          </button>
        </div>
      ))}
      <OutcomeEditor
        label="they get"
        flag={flag}
        value={outcome}
        onChange={(next) => onChange({ conditions, outcome: next })}
      />
      <div class="toolbar">
        <button type="button" class="button" onClick={() => set([...conditions, blank])}>
          Add condition
        </button>
        {onMoveUp && (
          <button type="button" class="button" onClick={onMoveUp}>
            Move up
          </button>
        )}
      </div>
    </>
  );
}

/** The operator that takes several values in place of one. */
const listOperators: Readonly<Record<string, string>> = {
  is: 'is one of',
  'is one of': 'is one of',
  'is not': 'is none of',
  'is none of': 'is none of',
};

function ConditionEditor({ onChange, value }: Omit<EditorProps<Condition>, 'flag'>): JSX.Element {
  const bind = (field: keyof Condition): { value: string; onInput: (event: Event) => void } => ({
    value: value[field],
    onInput: ({ target }) => onChange({ ...value, [field]: (target as HTMLInputElement).value }),
  });
  const paste = (event: ClipboardEvent): void => {
    const operator = listOperators[value.operator];
    if (operator === undefined) return;
    const text = pasteAsList(event);
    if (text !== null) onChange({ ...value, operator, text });
  };
  const items = itemsOf(value);
  const input = { class: 'input', required: true, autocapitalize: 'off' } as const;
  return (
    <div>
      <input {...input} aria-label="Attribute" placeholder="attribute" pattern=" *\S.*" {...bind('attribute')} />
      <select class="select" aria-label="Operator" {...bind('operator')}>
        {operators.map((operator) => (
          <option key={operator}>{operator}</option>
        ))}
      </select>
      {items === null ? (
        <input {...input} aria-label="Value" {...inputFor(value.operator)} {...bind('text')} onPaste={paste} />
      ) : (
        <>
          <textarea
            {...input}
            class="textarea flag-list"
            aria-label="Value"
            placeholder={inputFor(value.operator).placeholder}
            spellcheck={false}
            ref={(element) => element?.setCustomValidity(items.length === 0 ? 'Enter at least one value.' : '')}
            {...bind('text')}
            onPaste={paste}
          />
          <span class="muted flag-list">
            {items.length === 1 ? '1 value' : `${formatCount(items.length)} values`}. A number also matches as text.
          </span>
        </>
      )}
    </div>
  );
}

function OutcomeEditor(props: EditorProps<Outcome> & { readonly label: string }): JSX.Element {
  const { flag, label, onChange, value } = props;
  if ('json' in value)
    return (
      <p>
        {label} <code>{value.json}</code>
      </p>
    );
  const split = (): void => {
    // The variant `on` comes first, so that raising its share only adds users.
    const variants = flag.booleans === null ? [...flag.variants.keys()] : [flag.booleans.on, flag.booleans.off];
    const all = 'variant' in value && variants.includes(value.variant ?? '') ? value.variant : variants.at(-1);
    onChange({ by: null, shares: variants.map((variant) => ({ variant, percent: variant === all ? '100' : '0' })) });
  };
  return (
    <>
      <VariantSelect
        label={label}
        flag={flag}
        value={'variant' in value ? value.variant : undefined}
        onChange={(variant) => onChange({ variant })}
        onSplit={flag.variants.size > 1 ? split : undefined}
      />
      {'shares' in value ? <SplitEditor flag={flag} value={value} onChange={onChange} /> : null}
    </>
  );
}

interface VariantSelectProps extends Omit<EditorProps<string | null>, 'value'> {
  readonly label: string;
  /** `undefined` selects the split. */
  readonly value: string | null | undefined;
  readonly onSplit?: (() => void) | undefined;
}

function VariantSelect({ flag, label, onChange, onSplit, value }: VariantSelectProps): JSX.Element {
  // In a rule, `null` means the default variant. It means the default in the code only if the flag has none.
  const variants = [...flag.variants.keys(), ...(value === null ? [null] : [])];
  const select = (index: number): void => (index < variants.length ? onChange(variants[index] ?? null) : onSplit?.());
  return (
    <label class="toolbar">
      {label}
      <select
        class="select"
        value={value === undefined ? 'split' : String(variants.indexOf(value))}
        onInput={({ currentTarget }) => select(currentTarget.selectedIndex)}
      >
        {variants.map((variant, index) => (
          <option key={index} value={index}>
            {describeVariant(flag, variant)}
          </option>
        ))}
        {onSplit && <option value="split">a percentage split</option>}
      </select>
    </label>
  );
}

function SplitEditor({ flag, onChange, value }: EditorProps<Split>): JSX.Element {
  const { by, shares } = value;
  const off = shares.findLastIndex(({ variant }) => variant === flag.booleans?.off);
  const rest = off === -1 ? shares.length - 1 : off;
  const isOver = Number(shares[rest]?.percent) < 0;
  return (
    <>
      {shares.map(({ percent, variant }, index) => {
        const onInput = ({ target }: Event): void =>
          onChange(withShare(value, index, (target as HTMLInputElement).value, rest));
        const input = { value: percent, min: 0, disabled: index === rest, onInput };
        // The browser then refuses a form whose shares add up to more than 100%.
        const max = isOver ? Math.max(0, Number(percent) + Number(shares[rest]?.percent)) : 100;
        return (
          <div key={index} class="flag-share">
            <span class="truncate">{describeVariant(flag, variant)}</span>
            <input type="range" aria-label={`Share of ${variant}`} {...input} />
            <input
              class="input"
              type="number"
              aria-label={`Percent for ${variant}`}
              required
              max={max}
              step={1 / weightsPerPercent}
              {...input}
            />
            %
          </div>
        );
      })}
      {by === null ? null : (
        <p class="muted">
          Users are assigned by <code>{by}</code>.
        </p>
      )}
    </>
  );
}
