// Turns the repository into the pages that VitePress reads. The site has README.md and everything that it links to,
// directly or through other pages.
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { basename, dirname, extname, join, relative } from 'node:path/posix';
import { landingPage, playgroundPage } from './front-pages.ts';
import { type Outline, outlineOf } from './markdown.ts';

/** Readers copy the files in these folders, so each gets a page and a download. Other files are source code. */
const exampleFolders = /^(docs|deploy|packages\/cli\/systemd)(\/|$)/;
/** A folder's page lists only these files, which keeps a stray token or private key off the site. */
const listedFile = /(\.(md|[cm]?[jt]sx?|json|ya?ml|html|css|sql|service|timer|sh|tpl|go)|^Dockerfile)$/;
const unlisted = /^(\..*|node_modules|dist|bundle)$/;
const pageByPath: Readonly<Record<string, string>> = { 'README.md': 'overview', 'docs/playground.md': 'playground' };
const languageByExtension: Readonly<Record<string, string>> = {
  '': 'docker',
  '.service': 'ini',
  '.timer': 'ini',
  '.tpl': 'text',
};

export class Pages {
  /** Contents by path in VitePress's source folder. */
  readonly files: Map<string, string | Buffer> = new Map();
  readonly deadLinks: string[] = [];
  /** The Markdown files of the repository that are on the site. */
  readonly outlines: Map<string, Outline> = new Map();
  readonly #root: string;
  readonly #sourceUrl: string | undefined;

  /** Source files are at `sourceUrl/PATH`. Without that URL, the site has plain-text copies of them. */
  constructor(root: string, sourceUrl?: string) {
    this.#root = root;
    this.#sourceUrl = sourceUrl;
    this.link('README.md', 'README.md');
  }

  /** Returns the URL for a link in the file `from`, and adds its target to the site. */
  link(from: string, href: string): string {
    const [path = '', anchor] = decodeURI(href).split('#');
    let target = path === '' ? from : join(dirname(from), path).replace(/\/$/, '');
    if (target.startsWith('..') || !existsSync(join(this.#root, target))) {
      this.deadLinks.push(`${from}: ${href}: no such file`);
      return href;
    }
    if (existsSync(join(this.#root, target, 'README.md'))) target = join(target, 'README.md');
    const url = target.endsWith('.md') ? this.#addMarkdown(target) : this.#addOther(target);
    if (anchor === undefined) return url;
    if (this.outlines.get(target)?.anchors.includes(anchor) === false) {
      this.deadLinks.push(`${from}: ${href}: no such heading`);
    }
    return `${url}#${anchor}`;
  }

  /** Adds the site's front page, which the repository has no file for. */
  addLandingPage(): void {
    this.#addPage('index', () =>
      landingPage({
        readme: String(this.files.get('overview.md')),
        guarantees: String(this.files.get('docs/reference/guarantees.md')),
        example: this.#read('docs/examples/ten-lines.ts').toString(),
        page: (path) => ({ link: this.link('.', path), text: this.outlines.get(path)?.title }),
      }),
    );
  }

  #addMarkdown(path: string): string {
    const page = pageByPath[path] ?? path.replace(/\.md$/, '').replace(/README$/, 'index');
    return this.#addPage(page, () => {
      let text = this.#read(path).toString();
      const outline = outlineOf(text);
      this.outlines.set(path, outline);
      for (const comment of outline.comments) text = text.replace(comment, '');
      for (const { href } of outline.links) text = text.replace(`](${href})`, () => `](${this.link(path, href)})`);
      return page === 'playground' ? playgroundPage(text) : text;
    });
  }

  #addOther(path: string): string {
    if (/\.(png|jpg|svg|gif)$/.test(path)) return this.#addCopy(path, path);
    const isExample = exampleFolders.test(path);
    if (!isExample && this.#sourceUrl !== undefined) return `${this.#sourceUrl}/${path}`;
    // Vite treats a URL with an extension as a file, and VitePress treats brackets as parameters.
    const page = path.replaceAll(/[^\w/-]/g, '-');
    if (statSync(join(this.#root, path)).isDirectory()) return this.#addPage(`${page}/index`, () => this.#folder(path));
    return isExample ? this.#addPage(page, () => this.#example(path)) : this.#addCopy(`${page}.txt`, path);
  }

  #addPage(page: string, write: () => string): string {
    if (!this.files.has(`${page}.md`)) {
      this.files.set(`${page}.md`, ''); // Pages link to each other in cycles.
      this.files.set(`${page}.md`, write());
    }
    return `/${page}`.replace(/\/index$/, '/');
  }

  #addCopy(name: string, path: string): string {
    this.files.set(`public/${name}`, this.#read(path));
    return `/${name}`;
  }

  #example(path: string): string {
    const language = languageByExtension[extname(path)] ?? extname(path).slice(1);
    const folder = `[\`${dirname(path)}\`](${this.link(path, '.')})`;
    const introduction = `[Download](${this.#addCopy(`raw/${path}`, path)}) this file from ${folder}.`;
    return filePage(basename(path), `${introduction}\n\n~~~~${language}\n${this.#read(path).toString()}\n~~~~`);
  }

  #folder(path: string): string {
    const items = this.#list(path).map((file) => `- [\`${relative(path, file)}\`](${this.link('.', file)})`);
    return filePage(path, items.join('\n'));
  }

  #list(folder: string): string[] {
    return readdirSync(join(this.#root, folder), { withFileTypes: true }).flatMap((entry) => {
      if (unlisted.test(entry.name)) return [];
      if (entry.isDirectory()) return this.#list(join(folder, entry.name));
      return listedFile.test(entry.name) ? [join(folder, entry.name)] : [];
    });
  }

  #read(path: string): Buffer {
    return readFileSync(join(this.#root, path));
  }
}

function filePage(title: string, body: string): string {
  return `---\n{ search: false, aside: false, next: false }\n---\n# ${title}\n\n${body}\n`;
}
