import type { Member } from '@conclave/member';
import { decodeEntryPayload, encodeEntryPayload } from '@conclave/protocol';

/**
 * Makes a member apply its next change to a key differently, and then calls `onDiverged` with that entry's index. Only
 * the recorded reason differs, so clients still get correct values.
 */
export function misapplyNextWrite(member: Member, onDiverged: (index: number) => void = () => {}): void {
  const { machine, settings } = member.service.access.context;
  const apply = machine.apply.bind(machine);
  const alter = (data: Uint8Array): Uint8Array => {
    const payload = decodeEntryPayload(data);
    const commands = payload.commands.map((command) => ({ ...command, reason: `misapplied by ${settings.id}` }));
    return encodeEntryPayload({ ...payload, commands });
  };
  machine.apply = (index, term, data, onApplied) =>
    apply(index, term, data && alter(data), (result, position) => {
      if (result.events !== null && machine.apply !== apply) {
        machine.apply = apply;
        onDiverged(index);
      }
      onApplied?.(result, position);
    });
}
