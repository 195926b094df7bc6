import {
  type JsonValue,
  OpenFeatureEventEmitter,
  type Provider,
  type ResolutionDetails,
} from '@openfeature/server-sdk';
import { BaseProvider, type Query } from './base-provider.ts';

export type { ProviderOptions } from './base-provider.ts';

/** A provider for `@openfeature/server-sdk` that evaluates the flags of a configuration document in memory. */
export class ConclaveProvider extends BaseProvider implements Provider {
  readonly runsOn = 'server';
  readonly events: OpenFeatureEventEmitter = new OpenFeatureEventEmitter();

  async resolveBooleanEvaluation(...query: Query<boolean>): Promise<ResolutionDetails<boolean>> {
    return this.resolve('boolean', ...query);
  }

  async resolveStringEvaluation(...query: Query<string>): Promise<ResolutionDetails<string>> {
    return this.resolve('string', ...query);
  }

  async resolveNumberEvaluation(...query: Query<number>): Promise<ResolutionDetails<number>> {
    return this.resolve('number', ...query);
  }

  async resolveObjectEvaluation<T extends JsonValue>(...query: Query<T>): Promise<ResolutionDetails<T>> {
    return this.resolve('object', ...query);
  }
}
