// The codecs of everything that goes over the wire, and samples of it in the format of protocol's golden files.
import { peerSamples } from '@conclave/member/testing/peer-samples.ts';
import { goldenFiles, readGolden, type Sample } from '@conclave/protocol/testing/golden.ts';

export interface Codec {
  encode(value: never): Uint8Array;
  decode(bytes: Uint8Array): unknown;
}

export const codecs: Readonly<Record<string, Codec>> = { ...goldenFiles, ...peerSamples };

export function listFrames(): (Sample & { readonly kind: string })[] {
  const ofClients = Object.keys(goldenFiles).flatMap((kind) => readGolden(kind).map((sample) => ({ kind, ...sample })));
  const ofPeers = Object.entries(peerSamples).flatMap(([kind, { encode, samples }]) =>
    Object.entries(samples).map(([name, value]) => ({
      kind,
      name,
      value: toJson(value),
      hex: encode(value as never).toHex(),
    })),
  );
  return [...ofClients, ...ofPeers];
}

function toJson(value: unknown): unknown {
  return JSON.parse(
    JSON.stringify(value, (_, part: unknown) => (part instanceof Uint8Array ? { $hex: part.toHex() } : part)),
  );
}
