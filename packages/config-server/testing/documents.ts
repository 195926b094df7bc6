import assert from 'node:assert/strict';
import { type Client, ConclaveError } from '@conclave/client';
import { type Policy, updatePolicy } from '@conclave/config';
import type { Rule } from '../src/violation.ts';

/** Creates a document together with its policy. */
export async function manage(client: Client, name: string, policy: Policy, initialText = '1'): Promise<void> {
  await updatePolicy(client, name, () => policy, { initialText });
}

/** Asserts that a write breaks `rule`. */
export async function refused(write: Promise<unknown>, rule: Rule, message: RegExp = /./): Promise<void> {
  await assert.rejects(write, (error) => {
    assert.ok(ConclaveError.is(error, 'POLICY_VIOLATION'), String(error));
    assert.equal(error.details['rule'], rule, error.message);
    assert.match(error.message, message);
    return true;
  });
}
