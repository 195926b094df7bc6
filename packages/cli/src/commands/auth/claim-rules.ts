// The text form of a claim rule: `ROLE,ROLE CLAIM=VALUE CLAIM=VALUE`.
import type { IssuerDefinition } from '@conclave/client/admin';
import { UsageError } from '../../exit.ts';

type ClaimRule = IssuerDefinition['rules'][number];

const jsonString = String.raw`"(?:[^"\\\0-\x1f]|\\["\\/bfnrt]|\\u[\da-fA-F]{4})*"`;
/** The excluded characters are signs of a mistake, such as `a!=b`, `a==b`, `a=b, c=d` or `group=CN=On Call,OU=x`. */
const bareName = String.raw`[^\s="',!]+`;
const bareWord = String.raw`[^\s="']\S*`;
/** A bare value continues up to the next word that contains `=`. */
const bareValue = String.raw`${bareWord}(?:\s+[^\s="']+(?!\S))*(?<!,)`;
const condition = new RegExp(String.raw`\s+(${jsonString}|${bareName})=(${jsonString}|${bareValue})(?!\S)`, 'guy');

export function parseRule(text: string): ClaimRule {
  const invalid = (expected: string): UsageError => new UsageError(`--rule ${expected}, got ${JSON.stringify(text)}`);
  const [, roles, rest = ''] = /^([^\s=]+)(\s.*=.*)$/s.exec(text.trim()) ?? [];
  if (roles === undefined) throw invalid("must be roles and distinct claims, such as 'deploy repository_id=42'");
  const conditions = [...rest.matchAll(condition)];
  if (conditions.map(([match]) => match).join('') !== rest) {
    throw invalid(
      'needs CLAIM=VALUE, with double quotes around a claim or value that is empty or has special characters',
    );
  }
  const claims = new Map(conditions.map(([, name = '', value = '']) => [unquote(name), unquote(value)]));
  if (claims.size < conditions.length) throw invalid('must name each claim once. Use one rule for each alternative');
  return { roles: roles.split(','), claims: Object.fromEntries(claims) };
}

/** Returns text that `parseRule` reads as the same rule. */
export function formatRule({ claims, roles }: ClaimRule): string {
  const conditions = Object.entries(claims).map(([name, value]) => `${quote(name)}=${quote(value)}`);
  return [roles.join(), ...conditions].join(' ');
}

function quote(text: string): string {
  return /^[^\s="',!\p{Cc}]+$/u.test(text) ? text : JSON.stringify(text);
}

function unquote(text: string): string {
  return text.startsWith('"') ? (JSON.parse(text) as string) : text;
}
