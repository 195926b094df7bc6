import type { Command } from '../command-line/command.ts';
import { apply } from './config/apply.ts';
import { edit } from './config/edit.ts';
import { diff, history } from './config/history.ts';
import { exportDocuments, list } from './config/listing.ts';
import { policy, schema } from './config/policies.ts';
import { promote } from './config/promote.ts';
import { approve, status } from './config/releases.ts';
import { render } from './config/render.ts';
import { rollback } from './config/rollback.ts';
import { rekey, secret } from './config/secrets.ts';
import { get, remove, set } from './config/values.ts';

export const config: Command = {
  summary: 'Change configuration documents, with schemas, approval and rollouts.',
  details: [
    'Exits with 1 if the document is not found, its policy refuses the change, or another write came first.',
    'See docs/guides/releases.md.',
  ],
  subcommands: {
    list,
    get,
    set,
    edit,
    promote,
    secret,
    rekey,
    delete: remove,
    history,
    diff,
    rollback,
    schema,
    policy,
    status,
    approve,
    export: exportDocuments,
    apply,
    render,
  },
};
