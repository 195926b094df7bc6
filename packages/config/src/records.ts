// The records that belong to a document. They are JSON in ordinary keys. See docs/internals/configuration.md.

import { configKeys, utf8Length } from '@conclave/formats';
import type { Revision } from '@conclave/protocol';

/** A JSON Schema of draft 2020-12 or draft 7. */
export type Schema = Readonly<Record<string, unknown>> | boolean;

/** The rules for changing one document. A document with a policy is *managed*, and always holds valid JSON. */
export interface Policy {
  /** Every value must match it. */
  readonly schema?: Schema;
  /** The role that a second principal needs to approve a release. */
  readonly approval?: string;
  /**
   * The name of an issuer. The author and the approver of a release must then be two of its users, so that one person
   * cannot act as both with two credentials. Requires `approval`.
   */
  readonly people?: string;
  /** Up to 16 principals that may propose although they are not `people`, such as a CI job. They cannot approve. */
  readonly allowedAuthors?: readonly string[];
  /** Without it, a release completes as soon as it has any approval that it needs. */
  readonly rollout?: RolloutPolicy;
  /** Up to 16 age public keys. Secrets, which the schema marks with `writeOnly: true`, are encrypted for them. */
  readonly recipients?: readonly string[];
}

/** How a release reaches the instances. */
export interface RolloutPolicy {
  /** Up to 10 steps. Each is a label such as `tier=canary` or a share of the instances such as `5%`. Ends in `100%`. */
  readonly steps: readonly string[];
  /** Milliseconds for which an instance must stay healthy with a candidate before it passes. */
  readonly bakeMs: number;
  /** The release rolls back if more than this share of the selected instances fail, 0 to 99. */
  readonly maxFailedPercent: number;
}

/** The settings of a rollout that the CLI and the dashboard start from. */
export const rolloutDefaults: Omit<RolloutPolicy, 'steps'> = { bakeMs: 60_000, maxFailedPercent: 5 };

/** A release is *open* while it is `proposed` or `rolling`. */
export type ReleaseState = 'proposed' | 'rolling' | 'completed' | 'rolled-back';

/** A proposal of new values, the *candidates*, for one or more documents. */
export interface Release {
  readonly state: ReleaseState;
  /** The whole keys of its documents. */
  readonly documents: readonly string[];
  readonly author: string | null;
  /** The `sub` claim of an author who is one of the policy's `people`. */
  readonly authorSub?: string;
  /** The name of the directory from which `conclave config apply` proposed it, so a later run notices a revert. */
  readonly applied?: string;
  readonly reason: string | null;
  /** `rollback` if its author says that it restores an older value. */
  readonly emergency?: 'rollback';
  /** The principal that approved it. */
  readonly approver?: string;
  /** The `reason` that the approver gave. */
  readonly comment?: string;
  /** Names the release in the keys of its reports. Set when it starts. */
  readonly id?: number;
  /** The latest step that the rollout has reached. Each document has its own, with the same `index`. */
  readonly step?: Step;
  /** Why the release was rolled back. */
  readonly outcome?: string;
}

/** A release as it is stored, once for each of its documents. */
export interface ReleaseRecord extends Release {
  /** The document's candidate. After completion, the value that the candidate replaced. */
  readonly text: string;
}

/** A step selects each instance that has one of the labels, or a bucket up to the cutoff. */
export interface Step {
  /** Position in `RolloutPolicy.steps`, from 0. */
  readonly index: number;
  readonly labels: readonly string[];
  /** -1 selects no bucket. */
  readonly cutoff: number;
  /** Set when the step replaces instances that left. The cutoff selects only instances that joined after it. */
  readonly joinedAfter?: Revision;
  /** The most instances that this step or an earlier one selected when it began. */
  readonly size: number;
  readonly bakeMs: number;
  /** Each selected instance waits for a random part of this time, which spreads their writes. */
  readonly spreadMs: number;
}

/** The value of an instance's live key, which is attached to its session. */
export interface Presence {
  /** The first 32 bits of the SHA-256 of its ID, so that the same instances always go first. */
  readonly bucket: number;
  readonly labels: Readonly<Record<string, string>>;
  /** Why the instance rejects the stable value. */
  readonly error?: string;
}

/** An instance's result with a candidate. `trying` and `passed` hold only while `session` owns the live key. */
export interface Report {
  readonly session: number;
  readonly result: 'trying' | 'passed' | 'failed' | 'left';
  readonly reason?: string;
  /** How often a process with this ID has left during the release. */
  readonly departures: number;
}

export const configLimits = {
  maxPolicyBytes: 65_536,
  maxAllowedAuthors: 16,
  maxSteps: 10,
  maxStepBytes: 128,
  maxBakeMs: 604_800_000,
  maxBucket: 0xffff_ffff,
  maxInstanceIdBytes: 128,
  maxLabelsBytes: 512,
  /** Live keys and reports of one document. */
  maxInstanceKeys: 50_000,
  maxInstanceBytes: 33_554_432,
} as const;

export const policyKey = (key: string): string => configKeys.policy + key;
export const releaseKey = (key: string): string => configKeys.release + key;
/** Continues with `live/ID` for a live key, and with `RELEASE/ID` for a report. */
export const instancesPrefix = (key: string): string => `${configKeys.instances}${key}@`;
export const livePrefix = (key: string): string => `${instancesPrefix(key)}live/`;
export const reportsPrefix = (key: string, release: number): string => `${instancesPrefix(key)}${release}/`;

/** Returns whether a release is `proposed` or `rolling`. */
export function isOpen(release: Release | null): boolean {
  return release?.state === 'proposed' || release?.state === 'rolling';
}

/**
 * Returns whether a write puts another release in the place of an open one. That is the proposal of a rollback, or
 * the undone record of the live release.
 */
export function supersedes(before: Release | null, after: Release | null): boolean {
  if (!isOpen(before)) return false;
  if (after?.state === 'rolled-back') return after.id !== before?.id;
  return after?.state === 'proposed' && after.emergency === 'rollback' && after.approver === undefined;
}

/** Room for the fields that a record gains after its proposal, even if every character needs an escape. */
const recordGrowthBytes = 24_576;

/** Returns one document's share of the write that completes a release: its record, and the value that it replaces. */
export function completionBytes(recordBytes: number, stable: string | null): number {
  return recordBytes + utf8Length(JSON.stringify(stable)) + recordGrowthBytes;
}

/** Returns whether a policy lets its document change only through releases. */
export function requiresRelease(policy: Policy | null): boolean {
  return policy?.approval !== undefined || policy?.rollout !== undefined;
}

/** Returns a string that is equal for the policies whose documents can share a release. */
export function releaseSettings({ allowedAuthors, approval, people, rollout }: Policy): string {
  return JSON.stringify([approval, people, allowedAuthors, rollout?.steps, rollout?.bakeMs, rollout?.maxFailedPercent]);
}

/** Returns the share that a step such as `5%` names, or `null` for a label. */
export function percentOf(step: string): number | null {
  return /^\d+(?:\.\d+)?%$/.test(step) ? Number.parseFloat(step) : null;
}

/**
 * `revision` is that of the instance's live key, and `began` that of the step. A share leaves out an instance that has
 * joined since then, because its cutoff was chosen for a fleet that may have been much smaller.
 */
export function selects(
  { cutoff, joinedAfter = 0 }: Step,
  { bucket, revision }: { readonly bucket: number; readonly revision: Revision },
  began: Revision,
  hasLabel: boolean,
): boolean {
  const isInShare = bucket <= cutoff && revision > joinedAfter && revision <= began;
  return hasLabel || isInShare || cutoff === configLimits.maxBucket;
}

/** Returns a number whose bit `i` is set if the instance has `wanted[i]`, such as `tier=canary`. */
export function labelBitsOf({ labels }: Presence, wanted: readonly string[]): number {
  const texts = new Set(Object.keys(labels).map((name) => `${name}=${labels[name]}`));
  return wanted.reduce((bits, label, i) => (texts.has(label) ? bits | (1 << i) : bits), 0);
}
