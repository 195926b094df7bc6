import {
  type AddedMember,
  addMember,
  type MemberInfo,
  promoteMember,
  removeMember,
  transferLeadership,
} from '@conclave/client/admin';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { ChangeDialog, type ChangeOptions } from '../../change-dialog.tsx';
import { client } from '../../cluster/connection.ts';
import { status } from '../../cluster/status.ts';
import { Field, Segments, TextField } from '../../design/controls.tsx';
import { SecretDialog } from '../../design/dialog.tsx';
import { notify } from '../../design/feedback.tsx';

export type MemberAction = 'lead' | 'promote' | 'remove';

export interface MemberDialogProps {
  readonly action: MemberAction;
  readonly id: number;
  readonly name: string;
  readonly members: readonly MemberInfo[];
  readonly onClose: () => void;
}

export function MemberDialog({ action, id, members, name, onClose }: MemberDialogProps): JSX.Element {
  const [typed, setTyped] = useState('');
  if (action === 'lead') {
    const transfer = async ({ signal }: ChangeOptions): Promise<void> =>
      notify(`Member ${await transferLeadership(client, id, { signal })} is now the leader.`);
    const dialog = { title: `Make ${name} the leader?`, action: 'Transfer leadership', target: null, onClose };
    return (
      <ChangeDialog {...dialog} basis={`Leader: ${status.value?.leader ?? 'none'}`} reason="none" change={transfer}>
        <p>Writes are queued briefly during the transfer.</p>
      </ChangeDialog>
    );
  }
  const change = async (options: ChangeOptions): Promise<void> => {
    const hasChanged = await (action === 'promote' ? promoteMember : removeMember)(client, id, options);
    if (!hasChanged) throw new Error('Someone else has just done this.');
    notify(action === 'promote' ? `${name} will become a voter once it has caught up.` : `${name} is being removed.`);
  };
  // Whether a change is safe depends on the roles of the others too.
  const basis = members.map((member) => `${member.name}: ${member.role}\n`).join('');
  const common = { target: null, basis, change, onClose };
  if (action === 'promote') {
    return (
      <ChangeDialog {...common} title={`Promote ${name} to voter?`} action="Promote">
        <p>It becomes a voter once it has caught up. Adding a voter can increase the quorum size.</p>
      </ChangeDialog>
    );
  }
  return (
    <ChangeDialog
      {...common}
      title={`Permanently remove ${name}?`}
      action="Remove member"
      danger
      disabled={typed !== name}
    >
      <p>
        This is member {id}, at <code>{members.find((member) => member.id === id)?.clientUrl}</code>.
      </p>
      <p>This cannot be undone. To replace this member, first add the new one and wait until it is a voter.</p>
      <TextField label={`Type ${name} to confirm`} value={typed} onInput={setTyped} />
    </ChangeDialog>
  );
}

type Role = 'voter' | 'learner';

export function AddMember({ onClose }: { readonly onClose: () => void }): JSX.Element {
  const [added, setAdded] = useState<AddedMember | null>(null);
  const [clientUrl, setClientUrl] = useState('');
  const [peerUrl, setPeerUrl] = useState('');
  const [name, setName] = useState('');
  const [role, setRole] = useState<Role>('voter');
  if (added !== null) return <JoinCommand added={added} onClose={onClose} />;
  const add = async (options: ChangeOptions): Promise<void> => {
    const named = name.trim() === '' ? {} : { name: name.trim() };
    setAdded(
      await addMember(client, { clientUrl: clientUrl.trim(), peerUrl: peerUrl.trim(), role, ...named, ...options }),
    );
  };
  return (
    <ChangeDialog
      target={null}
      title="Add a member"
      action="Create join token"
      onClose={onClose}
      onDone={() => {}}
      basis={null}
      change={add}
    >
      <p>Enter the addresses of the new member. The next step shows the command that starts it.</p>
      <TextField
        label="Client URL"
        placeholder={`${location.protocol === 'https:' ? 'wss' : 'ws'}://10.0.0.4:7400`}
        required
        value={clientUrl}
        onInput={setClientUrl}
      />
      <TextField label="Peer URL" placeholder="ws://10.0.0.4:7500" required value={peerUrl} onInput={setPeerUrl} />
      <TextField label="Name" hint="Optional. Defaults to member-ID." value={name} maxLength={128} onInput={setName} />
      <Field label="Role" isGroup>
        <Segments
          label="Role"
          options={{ voter: 'Voter', learner: 'Learner (non-voting)' }}
          value={role}
          onChange={setRole}
        />
      </Field>
    </ChangeDialog>
  );
}

function JoinCommand({ added, onClose }: { readonly added: AddedMember; readonly onClose: () => void }): JSX.Element {
  const command = `conclave server --data DIR --join ${added.token}`;
  return (
    <SecretDialog title={`Start member ${added.id}`} secret={command} power="join as this member" onClose={onClose}>
      Run this on the new machine, replacing DIR with its data directory. Use the same command to restart it.
      {location.protocol === 'https:' ? ' Add --tls-cert and --tls-key if it serves TLS itself.' : null}
    </SecretDialog>
  );
}
