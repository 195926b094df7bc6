import {
  type ClientOperation,
  decodeApplicationResult,
  encodeApplicationOperation,
  type Result,
} from '@conclave/protocol';

/** Administrative calls bring their own codec, which keeps their schemas out of an application's bundle. */
export interface Codec {
  readonly encode: (operation: ClientOperation) => Uint8Array;
  readonly decode: (result: Uint8Array) => Result;
}

export const applicationCodec: Codec = { encode: encodeApplicationOperation, decode: decodeApplicationResult };
