// Every write of the dashboard goes through `useChange`.
import { CallGroup } from '@conclave/client/internal';
import { ConclaveError } from '@conclave/formats';
import { useSignal } from '@preact/signals';
import type { JSX } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { client } from './cluster/connection.ts';
import { confirmLeader, outage } from './cluster/freshness.ts';
import { refreshNow } from './cluster/polling.ts';
import { Callout, Failure, keepNotice, type Message } from './design/feedback.tsx';
import { formatError } from './design/format.ts';

export interface Change {
  /** Stays true after a success, because the form is then about to disappear. */
  readonly isBusy: boolean;
  readonly canSubmit: boolean;
  /** Whether the change failed or stopped after a write had been sent. The form can then only be closed. */
  readonly isOver: boolean;
  /** Why the latest attempt changed nothing, or `null`. */
  readonly error: unknown;
  /** Shows the error, the outcome of an interrupted change, or why none can be made now. */
  readonly feedback: JSX.Element;
  readonly submit: (event: Event) => void;
  /** Call this once the user has dealt with the cause of `error`. */
  readonly clearError: () => void;
  /** Stops the change. Calls `onClose`, unless the user must first learn that a write was already sent. */
  readonly cancel: () => void;
}

/** Runs `write`, which must pass its signal to every call. Leaving the form cancels it. */
export function useChange(subject: string, write: (signal: AbortSignal) => Promise<void>, onClose: () => void): Change {
  const [{ error, isBusy }, setState] = useState({ isBusy: false, error: null as unknown });
  const outcome = useSignal<Message | null>(null);
  const running = useRef<CallGroup | null>(null);
  const run = async (calls: CallGroup): Promise<void> => {
    try {
      // A write that waits in a member for the end of an outage is harder to take back than one that was never sent.
      await confirmLeader(calls.signal);
      await write(calls.signal);
    } catch (failure) {
      const isInterrupted = calls.signal.aborted || (ConclaveError.is(failure) && failure.outcome === 'unknown');
      const say = (tone: Message['tone'], text: string): void =>
        void (outcome.value = { tone, text: `“${subject}” ${text}` });
      // The page will soon show this write as a change, which the form must not take for somebody else's.
      if (!isInterrupted && (await calls.withdraw().catch(() => false)))
        return say('warn', `was accepted: ${formatError(failure)}`);
      if (!isInterrupted || !calls.mayHaveWritten) return setState({ isBusy: false, error: failure });
      say('warn', 'was already sent. The outcome is unknown until the cluster answers.');
      const hadEffect = await calls.withdraw().catch(() => null);
      if (hadEffect === null) say('bad', 'may or may not have taken effect. Check before you repeat it.');
      else if (hadEffect) say('warn', 'reached the cluster before it was stopped, and took effect. Check the result.');
      else say('plain', 'was withdrawn in time. Nothing was changed.');
    } finally {
      running.current = null;
      refreshNow();
    }
  };
  useEffect(
    () => () => {
      running.current?.abort();
      if (running.current?.mayHaveWritten) keepNotice(outcome);
    },
    [],
  );
  const canSubmit = !isBusy && outage.value === null;
  return {
    isBusy: isBusy && outcome.value === null,
    canSubmit,
    isOver: outcome.value !== null,
    error,
    feedback: <Feedback error={error} outcome={outcome.value} isBusy={isBusy} />,
    submit: (event) => {
      event.preventDefault();
      if (!canSubmit) return;
      setState({ isBusy: true, error: null });
      running.current = new CallGroup(client);
      void run(running.current);
    },
    clearError: () => setState({ isBusy, error: null }),
    cancel: () => {
      running.current?.abort();
      if (running.current?.mayHaveWritten !== true || outcome.value !== null) onClose();
    },
  };
}

function Feedback(props: Pick<Change, 'error' | 'isBusy'> & { readonly outcome: Message | null }): JSX.Element {
  const { error, isBusy, outcome } = props;
  if (outcome !== null) return <Callout tone={outcome.tone}>{outcome.text}</Callout>;
  if (outage.value === null || isBusy) return <Failure error={error} />;
  return <Callout tone="warn">The cluster is not answering, so nothing can be changed now.</Callout>;
}
