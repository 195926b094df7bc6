import { type Command } from '../command-line/command.ts';
import { audit } from './auth/audit.ts';
import { issuer } from './auth/issuers.ts';
import { enforce, observe, off, showIdentity, showStatus } from './auth/mode.ts';
import { principal } from './auth/principals.ts';
import { recover } from './auth/recovery.ts';
import { role } from './auth/roles.ts';
import { token } from './auth/tokens.ts';

export const auth: Command = {
  summary: 'Manage roles, tokens and access control.',
  details: ['Every subcommand except whoami requires the admin role. See docs/operations/security.md.'],
  subcommands: {
    whoami: showIdentity,
    status: showStatus,
    observe,
    enforce,
    off,
    role,
    token,
    principal,
    issuer,
    audit,
    recover,
  },
};
