// All connections to a proxy come from 127.0.0.1, so only their first bytes identify a caller.

const endOfUpgrade = '\r\n\r\n';
const maskBytes = 4;

/** Returns the `author` that a client must connect with to be identified as `name`. */
export function callerTag(name: string): string {
  return `caller:${name};`;
}

/** Returns the name from a client's caller tag, or null if the hello is incomplete or has no tag. */
export function identifyClient(sent: Buffer): string | null {
  return /caller:([^;]+);/.exec(readFirstFrame(sent)?.toString('latin1') ?? '')?.[1] ?? null;
}

/** Returns the ID of the dialing member from the ALPN list of its TLS ClientHello, or null if that is incomplete. */
export function identifyPeer(sent: Buffer): string | null {
  return /conclave-member\((\d+)\)/.exec(sent.toString('latin1'))?.[1] ?? null;
}

/** Returns the unmasked payload of the first frame after the HTTP upgrade (RFC 6455 §5.2), up to 64 KiB. */
function readFirstFrame(sent: Buffer): Buffer | null {
  const upgradeEnd = sent.indexOf(endOfUpgrade);
  if (upgradeEnd < 0) return null;
  const frame = sent.subarray(upgradeEnd + endOfUpgrade.length);
  const shortLength = (frame[1] ?? 0) & 0x7f;
  const maskStart = shortLength === 126 ? 4 : 2;
  const start = maskStart + maskBytes;
  if (frame.length < start) return null;
  const end = start + (shortLength === 126 ? frame.readUInt16BE(2) : shortLength);
  if (frame.length < end) return null;
  return Buffer.from(
    frame.subarray(start, end).map((byte, index) => byte ^ frame.readUInt8(maskStart + (index % maskBytes))),
  );
}
