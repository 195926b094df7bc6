// Usage: main.ts dev|build [OPTION]...
//
// Writes the pages for the repository in the current directory, then runs VitePress with the same arguments.
import { spawn } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, rmSync, watchFile, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { Pages } from './pages.ts';
import { contributorPaths, sidebarsOf } from './sidebar.ts';

const project = join(import.meta.dirname, '../vitepress');
const pagesFolder = join(project, '.pages');
const pollIntervalMs = 500;

const { GITHUB_SERVER_URL: server, GITHUB_REPOSITORY: name, GITHUB_SHA: commit = 'HEAD' } = process.env;
const repositoryUrl = server && name ? `${server}/${name}` : undefined;
const isServing = process.argv[2] === 'dev';
const watched = new Set<string>();

rmSync(pagesFolder, { recursive: true, force: true });
writePages();
const command = [join(project, 'node_modules/vitepress/bin/vitepress.js'), ...process.argv.slice(2)];
const vitepress = spawn(process.execPath, command, { cwd: project, stdio: 'inherit' });
vitepress.on('exit', (code) => process.exit(code ?? 1));
process.on('SIGTERM', () => vitepress.kill());

function writePages(): void {
  const pages = new Pages(process.cwd(), repositoryUrl && `${repositoryUrl}/blob/${commit}`);
  pages.addLandingPage();
  for (const link of pages.deadLinks) console.error(`dead link in ${link}`);
  if (pages.deadLinks.length > 0 && !isServing) process.exit(1);
  for (const [path, contents] of pages.files) writeIfChanged(path, contents);
  writeIfChanged('site.json', JSON.stringify({ sidebar: sidebarsOf(pages), contributorPaths, repositoryUrl }));
  writeIfChanged('public/icon.svg', readFileSync('packages/dashboard/public/icon.svg'));
  for (const path of isServing ? pages.outlines.keys() : []) {
    // Polling also works with editors that save by replacing the file.
    if (!watched.has(path)) watchFile(path, { interval: pollIntervalMs }, writePages);
    watched.add(path);
  }
}

/** VitePress reloads every file that is written, so this skips the unchanged ones. */
function writeIfChanged(path: string, contents: string | Buffer): void {
  const file = join(pagesFolder, path);
  if (existsSync(file) && readFileSync(file).equals(Buffer.from(contents))) return;
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, contents);
}
