// Fails the import on Node.js versions that lack APIs the SDK uses. The last one, `Symbol.dispose`, arrived in 20.5.
const { process } = globalThis as { readonly process?: { readonly versions?: { readonly node?: string } } };
const version = process?.versions?.node;

if (version !== undefined && /^(1\d|20\.[0-4])\./.test(version)) {
  throw new Error(`Conclave needs Node.js 20.19+ or 22.12+ (not 21), but this is Node.js ${version}.`);
}
