import { Marked } from 'marked';
import { defineConfig, type Plugin } from 'vite';

/** Renders links as plain text, because members do not serve docs/, and nests headings under those of the page. */
const marked = new Marked({
  renderer: {
    heading({ tokens }) {
      return `<h3>${this.parser.parseInline(tokens)}</h3>`;
    },
    link({ tokens }) {
      return this.parser.parseInline(tokens);
    },
  },
});

/** Compiles runbooks to HTML for the Cluster page, without their title and list of alerts. */
const runbooks: Plugin = {
  name: 'runbooks',
  transform: (code, id) => {
    if (!id.endsWith('.md')) return null;
    const text = code.replace(/^# .*\n+Alarms and alerts:.*\n+/, '');
    return { code: `export const html = ${JSON.stringify(marked.parse(text))};`, map: null };
  },
};

export default defineConfig({
  // Relative URLs let a proxy serve the dashboard under a path prefix.
  base: './',
  plugins: [runbooks],
  // Bundle workspace packages from source, so they need no prior build.
  resolve: { conditions: ['conclave-source', 'browser', 'module', 'import'] },
  build: {
    target: 'es2022',
    cssTarget: ['chrome123', 'firefox120', 'safari17.5'],
    // Without the links, a page would find the chunks that it shares with others one round trip later.
    modulePreload: { polyfill: false },
    // The first load would otherwise be cut into a dozen files, one for each set of pages that shares some of it.
    rolldownOptions: { output: { codeSplitting: { groups: [{ name: 'first-load', tags: ['$initial'] }] } } },
    assetsInlineLimit: 0,
    // The command line's build turns this into a list of licenses, and adds it to the SBOM.
    license: { fileName: 'libraries.json' },
  },
});
