// Client certificates that OpenSSL accepts, although no authority would issue them.
import { X509Certificate } from 'node:crypto';
import { createSecureContext, type SecureContext } from 'node:tls';
import type { KeyedCertificate } from '@conclave/server/src/tls/certificates.ts';
import type { HistoryRandom } from '../history/testing/random.ts';

const constructedBit = 0x20;
const octetStringTag = 4;
const maxUniversalTag = 30;
const longForm = 0x80;

interface Element {
  readonly tagAt: number;
  readonly start: number;
  readonly end: number;
}

/** Changes a few tags or values of a valid certificate, and says which. */
export function oddCertificate(random: HistoryRandom, { cert, key }: KeyedCertificate): [string, SecureContext] {
  const original = new X509Certificate(cert).raw;
  const elements = listElements(original, 0, original.length);
  const changes: string[] = [];
  let [der, pem] = [original, cert];
  for (let attempts = random.pick([4, 16, 32]); attempts > 0; attempts--) {
    const { end, start, tagAt } = random.pick(elements);
    const [at, value] = random.chance(0.7)
      ? [tagAt, random.integer(1, maxUniversalTag)]
      : [random.integer(start, end - 1), random.pick([0, 0x0a, 0x2c, 0x80, 0xff])];
    try {
      const changed = Buffer.from(der).fill(value, at, at + 1);
      const parsed = new X509Certificate(changed);
      // The client could not sign with another key.
      if (!parsed.publicKey.equals(new X509Certificate(cert).publicKey)) continue;
      [der, pem] = [changed, parsed.toString()];
      changes.push(`${at}=${value}`);
    } catch {
      // The member would not parse it either.
    }
  }
  const chain = random.pick([[pem], [pem], [pem, cert], [cert, pem]]);
  const name = `a chain of ${chain.length} with the bytes ${changes.join()} in certificate ${chain.indexOf(pem)}`;
  return [name, createSecureContext({ key, cert: chain.join('\n'), ciphers: 'DEFAULT:@SECLEVEL=0' })];
}

/** Lists the primitive elements of a DER encoding, including those inside extensions. */
function listElements(der: Buffer, from: number, to: number): Element[] {
  const elements: Element[] = [];
  for (let tagAt = from; tagAt < to;) {
    const [tag = 0, first = 0] = der.subarray(tagAt);
    const lengthBytes = Math.max(0, first - longForm);
    const start = tagAt + 2 + lengthBytes;
    const end = start + (lengthBytes === 0 ? first : der.readUIntBE(tagAt + 2, lengthBytes));
    const isNested = (tag & constructedBit) !== 0 || (tag === octetStringTag && der[start + 1] === end - start - 2);
    elements.push(...(isNested ? listElements(der, start, end) : [{ tagAt, start, end }]));
    tagAt = end;
  }
  return elements;
}
