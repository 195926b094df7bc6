// Bundles follow.ts for browsers and serves the page.
//
//   node docs/examples/page/serve.ts   (prints its address)
//   npm start
//
// `conclave dev` accepts pages from localhost. Other members reject a page unless --allow-origin lists its origin, so
// that an arbitrary website cannot reach the cluster through a visitor's browser.

import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { build } from 'esbuild';

const { outputFiles } = await build({
  entryPoints: [join(import.meta.dirname, 'follow.ts')],
  bundle: true,
  format: 'esm',
  minify: true,
  platform: 'browser',
  target: 'es2022',
  // Only needed in this repository: resolves the packages to their sources, so no build is required.
  conditions: ['conclave-source'],
  write: false,
});
const script = outputFiles[0]?.contents;
const page = await readFile(join(import.meta.dirname, 'index.html'));

const server = createServer((request, response) => {
  if (request.url === '/follow.js') response.writeHead(200, { 'content-type': 'text/javascript' }).end(script);
  else response.writeHead(200, { 'content-type': 'text/html; charset=utf-8' }).end(page);
});
server.listen(Number(process.argv[2] ?? 8_081), '127.0.0.1', () => {
  const address = server.address();
  if (typeof address === 'object') console.log(`the page is at http://127.0.0.1:${address?.port}`);
});
