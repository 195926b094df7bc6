// Fails the import on Node.js versions that lack APIs the SDK uses. It cannot insist on 26, because Bun, Deno and
// Cloudflare Workers report versions from 22 on.
const { process } = globalThis as { readonly process?: { readonly versions?: { readonly node?: string } } };
const version = process?.versions?.node;

if (version !== undefined && Number.parseInt(version, 10) < 22) {
  throw new Error(`Conclave needs Node.js 26 or later, but this is Node.js ${version}.`);
}
