// Each function gets the MessagePack array of a record or a command, and changes it in place if it has rc.3's layout.
import type { StateRecord } from '@conclave/state-machine';
import { decodeRecord, encodeRecord, type Field, packer, unpacker } from '@conclave/state-machine/records';

type Row = unknown[];

const untyped: Field<Row> = { read: (stored) => stored as Row, write: (row) => row };

/** Inserts a field into an array that has `length` fields without it. */
function insert(row: unknown, length: number, position: number, value: unknown): void {
  if (Array.isArray(row) && row.length === length) row.splice(position, 0, value);
}

function convertIncident(incident: unknown): void {
  insert(incident, 6, 3, null);
}

/** By the prefix of the table. See docs/internals/state-format.md. */
const converters: Readonly<Record<number, (row: Row) => void>> = {
  // A session has gained `cutOff`.
  0x02: (lease) => insert(lease[5], 3, 3, null),
  // Retention has gained the deleted namespaces.
  0x0a: (retention) => insert(retention, 10, 10, []),
  // The rules have gained the namespaces, which `roles.ts` fills in.
  0x0b: ([rules]) => {
    const fields = rules as [Uint8Array];
    fields[0] = edit(fields[0], (listing) => insert(listing, 8, 4, []));
  },
  // A quota only says whether it is a namespace.
  0x0c: ([quotas]) => {
    for (const quota of quotas as Row[]) if (quota.length === 6) quota[5] = typeof quota[5] === 'string';
  },
  0x11: ([, incidents]) => {
    for (const incident of incidents as Row[]) convertIncident(incident);
  },
};

/** Returns the same object if the table has not changed. Throws `DamagedStateError`. */
export function convertRecord(record: StateRecord): StateRecord {
  const { key, value } = record;
  const convert = converters[key[0]!];
  if (convert === undefined) return record;
  const { row } = decodeRecord(key, untyped, value);
  convert(row);
  return { key, value: encodeRecord(key, untyped, row).value };
}

/** Returns the prefix and the role prefix of each namespace in rc.3's record of prefix quotas. */
export function readNamespaces({ key, value }: StateRecord): { prefix: string; rolePrefix: string }[] {
  const [quotas] = decodeRecord(key, untyped, value).row as [Row[]];
  return quotas.flatMap(([prefix, , , , , rolePrefix]) =>
    typeof rolePrefix === 'string' ? [{ prefix: Buffer.from(prefix as Uint8Array).toString(), rolePrefix }] : [],
  );
}

const emergency = { position: 3, killSwitch: 3, forced: 2 } as const;
const operationPosition = 7;
const operationTags = { sessionClose: 6, incidentSet: 52 } as const;

/** Converts the payload of a log entry. */
export function convertEntry(data: Uint8Array): Uint8Array {
  return edit(data, ([, , , commands]) => {
    for (const command of commands as Row[]) {
      if (command[emergency.position] === emergency.killSwitch) command[emergency.position] = emergency.forced;
      command[operationPosition] = convertOperation(command[operationPosition] as Uint8Array);
    }
  });
}

/** Other operations keep their bytes, by which an idempotency key recognizes them. */
function convertOperation(operation: Uint8Array): Uint8Array {
  // The tag follows the header of the array.
  switch (operation[1]!) {
    case operationTags.incidentSet:
      return edit(operation, ([, incident]) => convertIncident(incident));
    case operationTags.sessionClose:
      return edit(operation, (fields) => {
        if (typeof fields[2] === 'string') fields[2] = [fields[2], []];
      });
    default:
      return operation;
  }
}

function edit(packed: Uint8Array, change: (row: Row) => void): Uint8Array {
  const row = unpacker.unpack(packed) as Row;
  change(row);
  // The packer reuses its buffer.
  return new Uint8Array(packer.pack(row));
}
