// Fails the import on a version of Node.js before 26.
const { navigator, process } = globalThis as {
  readonly navigator?: { readonly userAgent?: string };
  readonly process?: { readonly versions?: { readonly node?: string } };
};
const version = process?.versions?.node;

/** Bun, Deno and Cloudflare Workers report a Node.js version too, but each has its own user agent. */
function isNode(): boolean {
  return navigator?.userAgent?.startsWith('Node.js') ?? true;
}

if (version !== undefined && Number.parseInt(version, 10) < 26 && isNode()) {
  throw new Error(`Conclave needs Node.js 26 or later, but this is Node.js ${version}.`);
}
