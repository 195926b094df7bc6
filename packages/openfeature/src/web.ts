import { type JsonValue, OpenFeatureEventEmitter, type Provider, type ResolutionDetails } from '@openfeature/web-sdk';
import { BaseProvider, type Query } from './base-provider.ts';

export type { ProviderOptions } from './base-provider.ts';

/** A provider for `@openfeature/web-sdk`. The page receives the whole document, including its targeting rules. */
export class ConclaveProvider extends BaseProvider implements Provider {
  readonly runsOn = 'client';
  readonly events: OpenFeatureEventEmitter = new OpenFeatureEventEmitter();

  resolveBooleanEvaluation(...query: Query<boolean>): ResolutionDetails<boolean> {
    return this.resolve('boolean', ...query);
  }

  resolveStringEvaluation(...query: Query<string>): ResolutionDetails<string> {
    return this.resolve('string', ...query);
  }

  resolveNumberEvaluation(...query: Query<number>): ResolutionDetails<number> {
    return this.resolve('number', ...query);
  }

  resolveObjectEvaluation<T extends JsonValue>(...query: Query<T>): ResolutionDetails<T> {
    return this.resolve('object', ...query);
  }
}
