// The two pages that look different on the site than on GitHub.
import { Marked, type Token, type Tokens } from 'marked';

/** Title, summary and guides of each use on the landing page. */
const uses = [
  [
    'Locks',
    'Waiters take turns. Every grant carries a fence, so your database can refuse a holder that was paused.',
    ['guides/locks', 'guides/fencing', 'guides/sessions'],
  ],
  [
    'Leaders and cron jobs',
    'One instance of your service does the work, all the time or on a schedule. If it dies, another takes over.',
    ['guides/elections', 'guides/jobs'],
  ],
  [
    'Live configuration',
    'Typed settings change without a restart. A change can reach your fleet in steps, and roll itself back.',
    ['guides/configuration', 'guides/releases', 'guides/flags'],
  ],
] as const;

/** The pages that the landing page ends with, by the reader's task. */
const nextSteps = {
  Decide: ['limitations', 'operations/performance', 'reference/stability'],
  Build: ['guides/getting-started', 'guides/testing-your-code', 'etcd'],
  Deploy: ['operations/one-server', 'operations/production', 'operations/kubernetes'],
};

/** The parts of the repository that the landing page is made of. */
interface Sources {
  /** The README, with its links resolved. */
  readonly readme: string;
  /** The page on the guarantees, likewise. */
  readonly guarantees: string;
  readonly example: string;
  /** Returns the title and URL of a Markdown file. */
  readonly page: (path: string) => { text: string | undefined; link: string };
}

/**
 * Returns the page that `Landing.vue` shows. Its headline and the note below it are the README's, and its promises are
 * those of the guarantees, so they change with their sources.
 */
export function landingPage({ example, guarantees, page, readme }: Sources): string {
  const marked = new Marked();
  const introduction = sectionOf(marked.lexer(readme), 'Conclave');
  const [headline, ...tagline] = (find<Tokens.Paragraph>(introduction, 'paragraph')?.text ?? '').split(/\.\s/);
  const promises = sectionOf(marked.lexer(guarantees), 'Promises');
  const html = (markdown = '') => marked.parseInline(markdown, { async: false });
  const pages = (names: readonly string[]) => names.map((name) => page(`docs/${name}.md`));
  const frontMatter = {
    layout: 'Landing',
    pageClass: 'front-page',
    sidebar: false,
    search: false,
    headline,
    tagline: html(tagline.join('. ')),
    note: html(find<Tokens.Blockquote>(introduction, 'blockquote')?.text),
    uses: uses.map(([title, text, guides]) => ({ title, text, pages: pages(guides) })),
    promises: find<Tokens.Table>(promises, 'table')?.rows.map((cells) => cells.map(({ text }) => html(text))),
    promisesNote: html(find<Tokens.Paragraph>(promises, 'paragraph')?.text),
    nextSteps: Object.entries(nextSteps).map(([title, names]) => ({ title, pages: pages(names) })),
  };
  return `---\n${JSON.stringify(frontMatter)}\n---\n\`\`\`ts\n${example}\`\`\`\n`;
}

/** Keeps the title and the introduction. The rest tells a reader on GitHub how to open this page. */
export function playgroundPage(markdown: string): string {
  return `---\n{ layout: PlaygroundPage, sidebar: false }\n---\n${markdown.split('\n\n', 2).join('\n\n')}\n`;
}

/** Returns the blocks between a heading and the next one. */
function sectionOf(tokens: readonly Token[], heading: string): Token[] {
  const start = tokens.findIndex((token) => token.type === 'heading' && token.text === heading);
  if (start === -1) throw new Error(`the landing page needs a section with the heading "${heading}"`);
  const end = tokens.findIndex(({ type }, index) => index > start && type === 'heading');
  return tokens.slice(start + 1, end === -1 ? undefined : end);
}

function find<T extends Token>(tokens: readonly Token[], type: T['type']): T | undefined {
  return tokens.find((token): token is T => token.type === type);
}
