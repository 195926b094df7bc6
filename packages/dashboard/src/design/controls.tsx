import type { ComponentChildren, JSX } from 'preact';
import { useContext, useEffect, useRef, useState } from 'preact/hooks';
import { outage } from '../cluster/freshness.ts';
import { route, setParameter } from '../router.ts';
import { Icon } from './icon.tsx';
import { StoppedAt } from './time.tsx';

export interface FieldProps {
  readonly label: string;
  readonly hint?: string | undefined;
  /** Set for a group of controls that have their own labels. */
  readonly isGroup?: boolean;
  readonly children: ComponentChildren;
}

/** Wraps a control with its label and an optional hint. */
export function Field({ children, hint, isGroup = false, label }: FieldProps): JSX.Element {
  const Wrapper = isGroup ? 'div' : 'label';
  return (
    <Wrapper class="field">
      <span class="label">{label}</span>
      {children}
      {hint === undefined ? null : <span class="hint">{hint}</span>}
    </Wrapper>
  );
}

export interface TextFieldProps {
  readonly label: string;
  readonly hint?: string;
  readonly value: string;
  readonly placeholder?: string;
  readonly maxLength?: number;
  readonly required?: boolean;
  readonly onInput: (value: string) => void;
}

export function TextField({ hint, label, onInput, ...input }: TextFieldProps): JSX.Element {
  return (
    <Field label={label} hint={hint}>
      <input class="input" {...input} onInput={({ currentTarget }) => onInput(currentTarget.value)} />
    </Field>
  );
}

export function ReasonField({ onInput, value }: Pick<TextFieldProps, 'value' | 'onInput'>): JSX.Element {
  return <TextField label="Reason" hint="Recorded with the change." value={value} maxLength={400} onInput={onInput} />;
}

/** Converts the text of a `ReasonField` to the options of a write. */
export function toReasonOption(text: string): { readonly reason?: string } {
  return text.trim() === '' ? {} : { reason: text.trim() };
}

export interface SearchBoxProps {
  readonly label: string;
  readonly placeholder?: string;
  readonly class?: string;
  /** Opens what the text names. See `findName`. `signal` aborts once the user has moved on. */
  readonly onEnter?: (text: string, signal: AbortSignal) => Promise<void>;
}

/** Each keystroke would otherwise start a scan. Browsers also limit how often a page may change its URL. */
const debounceMs = 200;

/** Edits the URL's `searchText`. */
export function SearchBox({ class: className = '', label, onEnter, placeholder = label }: SearchBoxProps): JSX.Element {
  const stored = route.value.query['search'] ?? '';
  const [text, setText] = useState(stored);
  const store = (): void => setParameter('search', text || null);
  useEffect(() => setText(stored), [stored]);
  useEffect(() => {
    const timer = text === stored ? undefined : setTimeout(store, debounceMs);
    return () => clearTimeout(timer);
  }, [text]);
  const opening = useRef<AbortController | null>(null);
  useEffect(() => () => opening.current?.abort(), []);
  const open = (): void => {
    store();
    opening.current?.abort();
    const own = (opening.current = new AbortController());
    // The list runs the same search, and shows its errors.
    void onEnter?.(text.trim(), own.signal)
      .catch(() => {})
      .finally(() => own.abort());
  };
  const edit = (next: string): void => {
    opening.current?.abort();
    setText(next);
  };
  return (
    <input
      class={`input ${className}`}
      type="search"
      placeholder={placeholder}
      aria-label={label}
      value={text}
      onInput={({ currentTarget }) => edit(currentTarget.value)}
      onKeyDown={({ key }) => key === 'Enter' && text.trim() !== '' && open()}
    />
  );
}

export interface SegmentsProps<T extends string> {
  readonly label: string;
  readonly options: Readonly<Record<T, string>>;
  readonly value: T;
  readonly onChange: (value: T) => void;
}

/** A segmented control for choosing one of a few options. */
export function Segments<T extends string>({ label, onChange, options, value }: SegmentsProps<T>): JSX.Element {
  return (
    <fieldset class="segments" aria-label={label}>
      {(Object.keys(options) as T[]).map((option) => (
        <button key={option} type="button" aria-pressed={option === value} onClick={() => onChange(option)}>
          {options[option]}
        </button>
      ))}
    </fieldset>
  );
}

/** A button that leads to a change of the cluster. It is off while the data around it is old. */
export function ActionButton({ class: className = '', ...button }: JSX.IntrinsicElements['button']): JSX.Element {
  const disabled = useContext(StoppedAt) !== null || outage.value !== null || button.disabled === true;
  return <button type="button" {...button} class={`button action ${className as string}`} disabled={disabled} />;
}

type AddButtonProps = JSX.IntrinsicElements['button'] & { readonly text: string };

/** Opens the dialog that creates something. */
export function AddButton({ text, ...button }: AddButtonProps): JSX.Element {
  return (
    <ActionButton {...button}>
      <Icon name="add" />
      {text}
    </ActionButton>
  );
}

export interface RowActionProps {
  readonly text: string;
  /** Names the row for screen readers. */
  readonly subject: string;
  readonly onClick: () => void;
}

/** A button that acts on one row of a list. */
export function RowAction({ onClick, subject, text }: RowActionProps): JSX.Element {
  return (
    <ActionButton class="quiet" aria-label={`${text}: ${subject}`} onClick={onClick}>
      {text}
    </ActionButton>
  );
}

/** Leaves a detail panel on a narrow screen, where the panel replaces the list. */
export function BackLink({ href }: { readonly href: string }): JSX.Element {
  return (
    <a class="button quiet icon-only back" href={href} aria-label="Back to the list">
      <Icon name="back" />
    </a>
  );
}

/** The Clipboard API requires HTTPS or localhost. Elsewhere the button selects the text for manual copying. */
export function CopyButton({ text }: { readonly text: string }): JSX.Element {
  const [isCopied, setCopied] = useState(false);
  const copy = async (): Promise<void> => {
    try {
      await navigator.clipboard.writeText(text);
      setCopied(true);
    } catch {
      const shown = [...document.querySelectorAll('pre')].find((element) => element.textContent === text);
      if (shown !== undefined) getSelection()?.selectAllChildren(shown);
    }
  };
  return (
    <button type="button" class="button" onClick={() => void copy()}>
      <Icon name={isCopied ? 'done' : 'copy'} />
      {isCopied ? 'Copied' : 'Copy'}
    </button>
  );
}
