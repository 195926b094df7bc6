import type { Policy } from '@conclave/config';
import {
  childrenOf,
  compactText,
  type JsonNode,
  locateJson,
  rolloutDefaults,
  withJson,
} from '@conclave/config/internal';

/** The fields of the policy form, as the user has typed them. The schema has its own editor. */
export type Settings = Readonly<
  Record<'approval' | 'people' | 'allowedAuthors' | 'steps' | 'bakeSeconds' | 'maxFailedPercent' | 'recipients', string>
>;

const encoder = new TextEncoder();

/** Splits a stored policy for the form. The schema stays text, so that its numbers keep their digits. */
export function fromPolicy(text: string): { readonly settings: Settings; readonly schema: Uint8Array } {
  const { allowedAuthors = [], approval = '', people = '', recipients = [], rollout } = JSON.parse(text) as Policy;
  const { bakeMs, maxFailedPercent, steps = [] } = { ...rolloutDefaults, ...rollout };
  const schema = childrenOf(locateJson(text) as Extract<JsonNode, { kind: 'object' }>).get('schema');
  const settings = {
    approval,
    people,
    allowedAuthors: allowedAuthors.join(', '),
    steps: steps.join(', '),
    bakeSeconds: `${bakeMs / 1_000}`,
    maxFailedPercent: `${maxFailedPercent}`,
    recipients: recipients.join(', '),
  };
  return { settings, schema: encoder.encode(schema === undefined ? '' : compactText(schema)) };
}

/** Leaves out empty fields, and those that depend on one. `schema` is valid JSON or blank. */
export function toPolicy(settings: Settings, schema: string): Uint8Array {
  const listOf = (text: string): string[] | undefined => text.match(/[^,\s](?:[^,]*[^,\s])?/g) ?? undefined;
  const approval = settings.approval.trim() || undefined;
  const people = approval && (settings.people.trim() || undefined);
  const steps = listOf(settings.steps);
  const rollout = steps && {
    steps: steps.at(-1) === '100%' ? steps : [...steps, '100%'],
    bakeMs: Math.round(Number(settings.bakeSeconds || rolloutDefaults.bakeMs / 1_000) * 1_000),
    maxFailedPercent: Number(settings.maxFailedPercent || rolloutDefaults.maxFailedPercent),
  };
  const allowedAuthors = people && listOf(settings.allowedAuthors);
  const text = JSON.stringify({ approval, people, allowedAuthors, rollout, recipients: listOf(settings.recipients) });
  return encoder.encode(schema.trim() === '' ? text : withJson(text, ['schema'], compactText(locateJson(schema))));
}
