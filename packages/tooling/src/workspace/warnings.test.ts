// Nobody reads the log of a member that passes `conclave check`. So each warning and error needs an alarm, or a reason
// to have none. The tables hold the start of each message, or the file and the expression if it is computed.
import assert from 'node:assert/strict';
import { basename } from 'node:path';
import { test } from 'node:test';
import { type SourceFile, workspacePackages } from './packages.ts';

/** Conditions that can persist and need a person, by the alarm that reports them. */
const alarms = {
  certificate: ['the TLS certificate needs attention'],
  clientsRejected: ['rejected a request', 'auditor.ts: messages[event]'],
  dataLost: ['the repair is waiting', 'this member needs a repair'],
  diskLow: ['the disk is low'],
  massExpiry: ['many leases expired together'],
  memberDown: [
    'stopping after a fatal error',
    'the upgrade was finalized',
    'member.ts: advice',
    'could not quarantine',
    'dial-failures.ts: messages[kind]',
    'lost a peer connection',
    'a connection from a peer failed',
    'dropped a connection from a peer',
    'a repair was refused',
    'no member has recognized',
    'a membership change is waiting',
  ],
  memberRepaired: ['the repair was granted', 'granting the repair'],
  memoryHigh: ['closed connections to free memory', 'pausing releases and webhooks'],
  taskFailing: [
    'cannot advance configuration releases',
    'Raft rejected a membership change',
    'could not load the keys',
    'cannot measure free disk space',
    'could not scrub',
    'could not send a snapshot',
    'could not receive a snapshot',
    'cannot write roster.json',
  ],
  webhookFailing: ['cannot deliver to a webhook', 'dropped events of a webhook'],
  writesRefused: ['disks are low'],
};

/** The other messages, by the reason why they raise no alarm. */
const withoutAlarm = {
  'It reports an event that is over.': [
    'raised an alarm',
    'a configuration release has changed',
    ': extending leases',
    'the leadership transfer failed',
    'the disk has recovered',
    'dropped log lines',
    'start-member.ts: note',
  ],
  'The member recovers by itself.': [
    'could not delete a staged snapshot',
    'cannot save the cursor',
    'the notifier has failed',
    "cannot read a peer's alarms",
  ],
  'It concerns one request or connection, whose client sees it.': [
    'closing a client connection',
    'rejected an etcd call',
    'a call of the etcd API failed',
    'the verification of a JWT failed',
    'a request failed because of a bug',
    'aborted a backup',
    'slow request',
    'cannot accept a connection',
    'refused a connection',
    'connection limit reached',
    'an HTTP request failed',
    'ignored a client certificate',
  ],
  'It describes how the operator has set up this process.': [
    'the open file limit',
    'running with --insecure',
    'start-member.ts: outdated',
    'some configured members',
    'the addresses on the command line',
    'cannot initialize the member table',
    'cannot open the admin socket',
    'OpenTelemetry failed',
  ],
  'The process is no longer a member.': ['from the cluster: stop the process'],
  'It passes on messages that are listed here.': ['delivery.ts: message'],
};

const sources = workspacePackages()
  .filter(({ name }) => ['config-server', 'etcd', 'member', 'server'].includes(name))
  .flatMap(({ files }) => files.filter(({ isTest }) => !isTest));

/** Returns the last argument of the call whose arguments start `text`. */
function lastArgument(text: string): string {
  const found = [''];
  let depth = 0;
  for (const [token] of text.matchAll(/'[^']*'|"[^"]*"|`[^`]*`|\S/g)) {
    if ('([{'.includes(token)) depth++;
    if (')]}'.includes(token) && --depth < 0) break;
    found.push(token === ',' && depth === 0 ? '' : `${found.pop()}${token}`);
  }
  return found.findLast((argument) => argument !== '') ?? '';
}

function messagesOf({ path, text }: SourceFile): string[] {
  // A private `#warn` counts only if its caller chooses the message.
  const calls = text.matchAll(/\.(?:warn|error|fatal)(?:\?\.)?\(|\blog(?:ger)?\[.*\]\(|\.#warn\((?=.*')/g);
  return [...calls].map((call) => {
    const message = lastArgument(text.slice(call.index + call[0].length));
    return /^['"`](?:\$\{\w+\} ?)?(.*).$/s.exec(message)?.[1] ?? `${basename(path)}: ${message}`;
  });
}

test('every warning and error that a member logs has an alarm, or a reason to have none', () => {
  const logged = sources.flatMap(messagesOf);
  const listed = Object.values({ ...alarms, ...withoutAlarm }).flat();
  const unclassified = logged.filter((message) => listed.filter((start) => message.startsWith(start)).length !== 1);
  const obsolete = listed.filter((start) => !logged.some((message) => message.startsWith(start)));
  assert.deepEqual({ unclassified, obsolete }, { unclassified: [], obsolete: [] });
});

test('members raise each of those alarms', () => {
  for (const kind of Object.keys(alarms))
    assert.ok(
      sources.some(({ text }) => text.includes(`set('${kind}',`)),
      `nothing raises ${kind}`,
    );
});
