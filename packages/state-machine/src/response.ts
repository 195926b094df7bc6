import { type ErrorBody, fromErrorBody, type ProtocolError, type Result, toErrorBody } from '@conclave/protocol';

/** A `ProtocolError` as plain data, so that it can be returned and cached like a result. */
export interface Refusal extends ErrorBody {
  readonly type: 'error';
}

export type Response = Result | Refusal;

export function refusal(error: ProtocolError): Refusal {
  return { type: 'error', ...toErrorBody(error) };
}

export function protocolError(refused: Refusal): ProtocolError {
  return fromErrorBody(refused);
}
