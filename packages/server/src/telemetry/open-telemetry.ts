import type { ContextManager, TracerProvider } from '@opentelemetry/api';

/** The key under which all copies of version 1 of the API share what the operator's setup has registered. */
const registryKey = Symbol.for('opentelemetry.js.api.1');

interface Registered {
  readonly trace?: TracerProvider;
  readonly context?: ContextManager;
}

/**
 * Returns the parts of the operator's OpenTelemetry setup. Use it instead of `trace.getTracer` and `context.with`,
 * which ignore a setup whose API is older than ours. A member uses nothing that version 1.0 lacks.
 */
export function registeredTelemetry(): Registered {
  return (globalThis as { readonly [registryKey]?: Registered })[registryKey] ?? {};
}
