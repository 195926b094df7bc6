// The checkpoint record, written in the same batch as the checkpoint's changes:
//
//     format u8 | store uuid 16 B | { generation, checkpoint } in MessagePack | crc u32: CRC-32 of the preceding bytes
//
// The UUID is not packed, because `readBlockLog` recognizes a batch by its bytes.
// Unlike the main entry point, this one does not load the native addon.
import { Packr } from 'msgpackr/pack';
import { crcBytes, FieldWriter, unseal, uuidBytes, uuidLength } from '../encoding.ts';
import type { Checkpoint } from '../storage.ts';
import { checkFormat } from '../storage-error.ts';

const format = 1;
const packr = new Packr({ useRecords: false });

/** The property names, including those of `Checkpoint`, are part of the format. */
export interface CheckpointRecord {
  readonly storeUuid: string;
  readonly generation: number;
  /** `null` before the first checkpoint. */
  readonly checkpoint: Checkpoint | null;
}

export function encodeCheckpoint({ storeUuid, generation, checkpoint }: CheckpointRecord): Buffer {
  const packed = packr.pack({ generation, checkpoint });
  return new FieldWriter(1 + uuidLength + packed.length + crcBytes)
    .u8(format)
    .bytes(uuidBytes(storeUuid))
    .bytes(packed)
    .seal();
}

/** Throws `corrupt` or `unknown-format`. msgpackr only sees bytes that have passed both checks. */
export function decodeCheckpoint(value: Uint8Array): CheckpointRecord {
  const reader = unseal(value, "the state's checkpoint record");
  checkFormat('state', reader.u8(), format);
  const storeUuid = reader.uuid();
  // The digest is a view of msgpackr's input, so copy that into a plain `Uint8Array`.
  const { generation, checkpoint } = packr.unpack(new Uint8Array(reader.bytes(reader.left)));
  return { storeUuid, generation, checkpoint };
}
