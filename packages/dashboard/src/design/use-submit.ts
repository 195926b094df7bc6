import { useState } from 'preact/hooks';

export interface Submission {
  /** Stays true after a success, because the form is then about to disappear. */
  readonly isBusy: boolean;
  /** The error of the latest attempt, or `null`. */
  readonly error: unknown;
  readonly submit: (event: Event) => void;
}

/** Runs `action` when a form is submitted, and tracks its progress. */
export function useSubmit(action: () => Promise<void>): Submission {
  const [state, setState] = useState<Omit<Submission, 'submit'>>({ isBusy: false, error: null });
  const submit = (event: Event): void => {
    event.preventDefault();
    setState({ isBusy: true, error: null });
    action().catch((error: unknown) => setState({ isBusy: false, error }));
  };
  return { ...state, submit };
}
