export const terminationSignals = ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT'] as const;

/** Handles each termination signal once, so repeating it kills the process. Returns a function that unsubscribes. */
export function onTerminationSignal(run: () => void): () => void {
  for (const name of terminationSignals) process.once(name, run);
  return () => {
    for (const name of terminationSignals) process.off(name, run);
  };
}
