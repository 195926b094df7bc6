import { type AddedMember, addMember, promoteMember, removeMember, transferLeadership } from '@conclave/client/admin';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { TargetDialog } from '../../change-dialog.tsx';
import { client } from '../../cluster/connection.ts';
import { refreshNow } from '../../cluster/polling.ts';
import type { MemberStatus } from '../../cluster/status.ts';
import { Field, ReasonField, Segments, TextField, toReasonOption } from '../../design/controls.tsx';
import { SecretDialog } from '../../design/dialog.tsx';
import { notify } from '../../design/feedback.tsx';

export type MemberAction = 'lead' | 'promote' | 'remove';

export interface MemberDialogProps {
  readonly action: MemberAction;
  readonly member: MemberStatus;
  readonly onClose: () => void;
}

export function MemberDialog({ action, member, onClose }: MemberDialogProps): JSX.Element {
  const [reason, setReason] = useState('');
  const [typed, setTyped] = useState('');
  const { id, name } = member;
  if (action === 'lead') {
    const transfer = async (): Promise<void> => {
      const leader = await transferLeadership(client, id);
      notify(`Member ${leader} is now the leader.`);
      refreshNow();
    };
    return (
      <TargetDialog
        target={null}
        title={`Make ${name} the leader?`}
        action="Transfer leadership"
        onClose={onClose}
        onSubmit={transfer}
      >
        <p>Writes are queued briefly during the transfer.</p>
      </TargetDialog>
    );
  }
  const setRole = async (): Promise<void> => {
    await (action === 'promote' ? promoteMember : removeMember)(client, id, toReasonOption(reason));
    notify(action === 'promote' ? `${name} will become a voter once it has caught up.` : `${name} is being removed.`);
    refreshNow();
  };
  if (action === 'promote') {
    return (
      <TargetDialog
        target={null}
        title={`Promote ${name} to voter?`}
        action="Promote"
        onClose={onClose}
        onSubmit={setRole}
      >
        <p>It becomes a voter once it has caught up. Adding a voter can increase the quorum size.</p>
        <ReasonField value={reason} onInput={setReason} />
      </TargetDialog>
    );
  }
  return (
    <TargetDialog
      target={null}
      title={`Permanently remove ${name}?`}
      action="Remove member"
      danger
      disabled={typed !== name}
      onClose={onClose}
      onSubmit={setRole}
    >
      <p>This cannot be undone. To replace this member, first add the new one and wait until it is a voter.</p>
      <ReasonField value={reason} onInput={setReason} />
      <TextField label={`Type ${name} to confirm`} value={typed} onInput={setTyped} />
    </TargetDialog>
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
  const add = async (): Promise<void> => {
    const named = name.trim() === '' ? {} : { name: name.trim() };
    setAdded(await addMember(client, { clientUrl: clientUrl.trim(), peerUrl: peerUrl.trim(), role, ...named }));
    refreshNow();
  };
  return (
    <TargetDialog
      target={null}
      title="Add a member"
      action="Create join token"
      onClose={onClose}
      onDone={() => {}}
      onSubmit={add}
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
    </TargetDialog>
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
