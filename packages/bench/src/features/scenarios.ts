import type { Scenario } from './scenario.ts';
import { access } from './scenarios/access.ts';
import { backups } from './scenarios/backups.ts';
import { documents } from './scenarios/documents.ts';
import { jobs } from './scenarios/jobs.ts';
import { keys } from './scenarios/keys.ts';
import { largeValues } from './scenarios/large-values.ts';
import { leaders } from './scenarios/leaders.ts';
import { locks } from './scenarios/locks.ts';
import { namespaces } from './scenarios/namespaces.ts';
import { releases } from './scenarios/releases.ts';
import { sessions } from './scenarios/sessions.ts';
import { watches } from './scenarios/watches.ts';

export const scenarios: readonly Scenario[] = [
  keys,
  watches,
  largeValues,
  locks,
  leaders,
  sessions,
  jobs,
  documents,
  releases,
  namespaces,
  access,
  backups,
].flat();
