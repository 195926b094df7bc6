import type { Scenario } from './scenario.ts';
import { backups } from './scenarios/backups.ts';
import { documents } from './scenarios/documents.ts';
import { keys } from './scenarios/keys.ts';
import { locks } from './scenarios/locks.ts';
import { namespaces } from './scenarios/namespaces.ts';

export const scenarios: readonly Scenario[] = [...keys, ...locks, ...documents, ...namespaces, ...backups];
