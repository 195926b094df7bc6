import { basename } from 'node:path/posix';
import { slug } from 'github-slugger';
import { defineConfig } from 'vitepress';
import site from '../.pages/site.json';

// GitHub Pages reports the base as `/name` or as an empty string.
const base = `/${process.env.CONCLAVE_SITE_BASE ?? ''}/`.replaceAll(/\/+/g, '/');

export default defineConfig({
  title: 'Conclave',
  description: 'Distributed locks, leader election and live configuration for TypeScript',
  head: [['link', { rel: 'icon', href: `${base}icon.svg` }]],
  base,
  srcDir: '.pages',
  outDir: '../dist',
  cacheDir: 'node_modules/.cache',
  cleanUrls: true,
  metaChunk: true,
  ignoreDeadLinks: 'localhostLinks',
  themeConfig: {
    logo: '/icon.svg',
    nav: [
      { text: 'Overview', link: '/overview' },
      { text: 'Documentation', link: '/docs/', activeMatch: '^/docs/(?!internals|decisions)' },
      { text: 'Playground', link: '/playground' },
      { text: 'Contribute', link: '/docs/internals/', activeMatch: `^(${site.contributorPaths.join('|')})` },
    ],
    sidebar: site.sidebar,
    outline: [2, 3],
    footer: { message: 'Open source under the Apache License 2.0' },
    search: {
      provider: 'local',
      options: {
        detailedView: true,
        miniSearch: {
          searchOptions: {
            // Otherwise "a" matches every word that starts with it, and "lock" matches "clock".
            prefix: (term) => term.length > 2,
            fuzzy: (term) => term.length > 5 && 0.2,
            // Guides rank above the reference, and the top of a page above its sections.
            boostDocument: (id, _term, { titles }) =>
              (/\/docs\/(guides|operations|limitations)/.test(id) ? 3 : 1) * (titles.length === 0 ? 1.5 : 1),
          },
        },
        // The index needs no syntax highlighting, which is slow.
        _render(text, env, md) {
          if (site.contributorPaths.some((path) => `/${env.relativePath}`.startsWith(path))) return '';
          const html = md.render(text.replaceAll(/^(```|~~~~)\w+/gm, '$1'), env);
          return env.frontmatter.search === false ? '' : html;
        },
      },
    },
    socialLinks: site.repositoryUrl && [{ icon: 'github', link: site.repositoryUrl }],
  },
  // The pages are written for GitHub, so `<T>`, `{ a }` and `{{ a }}` are text.
  markdown: {
    html: false,
    attrs: { disable: true },
    // Unlike the default themes, these have enough contrast for comments.
    theme: { light: 'github-light-high-contrast', dark: 'github-dark-default' },
    anchor: { slugify: slug },
    languageAlias: { caddy: 'nginx' },
    config(md) {
      const { fence } = md.renderer.rules;
      md.renderer.rules.fence = (tokens, index, ...rest) => {
        const { info, content } = tokens[index];
        return info === 'mermaid'
          ? `<Diagram text="${md.utils.escapeHtml(content)}" />`
          : fence(tokens, index, ...rest);
      };
      // VitePress would treat a file with an unknown extension, such as `conclave.service`, as a missing page.
      const { link_open: openLink } = md.renderer.rules;
      md.renderer.rules.link_open = (tokens, index, ...rest) => {
        const href = tokens[index].attrGet('href');
        return href.startsWith('/raw/')
          ? `<a href="${base}${md.utils.escapeHtml(href.slice(1))}" download="${basename(href)}">`
          : openLink(tokens, index, ...rest);
      };
      const render = md.renderer.render.bind(md.renderer);
      md.renderer.render = (...args) => render(...args).replaceAll(/\{(?=\{)/g, '&#123;');
    },
  },
  vite: {
    resolve: { conditions: ['conclave-source'] },
    // By default, Vite looks for dependencies in every HTML file. The only ones here are examples to download.
    optimizeDeps: { entries: [] },
    // The largest chunks are the search index and the playground. Both load on demand.
    build: { target: 'es2022', chunkSizeWarningLimit: 1500 },
  },
});
