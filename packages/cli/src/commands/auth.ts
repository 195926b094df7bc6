import { type Command } from '../command-line/command.ts';
import { disable, enforce, observe, showIdentity, showStatus } from './auth/mode.ts';
import { recover } from './auth/recovery.ts';

export const auth: Command = {
  summary: 'Show or change whether access rules apply, or recover admin access.',
  details: [
    'The commands role, principal, token and issuer change the rules. All except `auth whoami` require the admin role.',
    'See docs/operations/security.md.',
  ],
  subcommands: { whoami: showIdentity, status: showStatus, observe, enforce, disable, recover },
};
