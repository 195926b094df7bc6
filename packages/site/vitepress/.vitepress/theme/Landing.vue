<!-- The front page. `landingPage` in src/front-pages.ts writes its front matter and its content, the example. -->
<script setup>
import { useData, withBase } from 'vitepress';
import Playground from './Playground.vue';

const { frontmatter } = useData();
const withBases = (html) => html.replaceAll('href="/', `href="${withBase('/')}`);
</script>

<template>
  <main class="landing">
    <div class="first-screen">
      <div class="introduction">
        <h1>{{ frontmatter.headline }}</h1>
        <p class="tagline" v-html="withBases(frontmatter.tagline)" />
        <div class="actions">
          <a class="primary" :href="withBase('/docs/guides/getting-started')">Get started</a>
          <a :href="withBase('/overview#why-conclave')">Why Conclave?</a>
        </div>
        <p v-if="frontmatter.note" class="small" v-html="withBases(frontmatter.note)" />
        <Content class="vp-doc example" />
        <p class="small caption">
          <a :href="withBase('/docs/guides/fencing')">The guard</a> makes a late write harmless.
          <a :href="withBase('/overview#run-test-and-install')">Run this on your machine</a>
        </p>
      </div>
      <section aria-label="Playground">
        <Playground />
        <p class="small caption">
          Real members and the real SDK, in this tab. <a :href="withBase('/playground')">See their Raft logs</a>
        </p>
      </section>
    </div>

    <div class="band columns">
      <section v-for="{ title, text, pages } in frontmatter.uses" :key="title">
        <h2>{{ title }}</h2>
        <p>{{ text }}</p>
        <ul class="pages">
          <li v-for="page in pages" :key="page.link"><a :href="withBase(page.link)">{{ page.text }}</a></li>
        </ul>
      </section>
    </div>

    <section class="band columns">
      <div>
        <h2>Promises</h2>
        <p v-html="withBases(frontmatter.promisesNote)" />
      </div>
      <dl>
        <div v-for="[name, promise] in frontmatter.promises" :key="name">
          <dt v-html="withBases(name)" />
          <dd v-html="withBases(promise)" />
        </div>
      </dl>
    </section>

    <nav class="band columns" aria-label="Next steps">
      <div v-for="{ title, pages } in frontmatter.nextSteps" :key="title">
        <h2>{{ title }}</h2>
        <ul class="pages">
          <li v-for="page in pages" :key="page.link"><a :href="withBase(page.link)">{{ page.text }}</a></li>
        </ul>
      </div>
    </nav>
  </main>
</template>

<style>
.front-page .VPLocalNav {
  display: none;
}
.landing {
  max-width: var(--vp-layout-max-width);
  margin: auto;
  padding: 0 var(--page-margin) 24px;
}
.landing :is(.tagline, .small, .band p) {
  color: var(--vp-c-text-2);
}
.landing :is(.small, dd) strong {
  color: var(--vp-c-text-1);
  font-weight: 600;
}
.landing :is(p, dd) a {
  text-decoration: underline;
  text-decoration-color: var(--vp-c-border);
  text-underline-offset: 3px;
}
.landing :is(p, dd, li) a:hover {
  color: var(--vp-c-brand-1);
  text-decoration: underline;
}
.landing a:focus-visible {
  outline: 2px solid var(--vp-c-brand-1);
  outline-offset: 2px;
}
.landing .small {
  margin-top: 12px;
  font-size: 13px;
  line-height: 20px;
}
.landing .small a {
  white-space: nowrap;
}

/* The first screen */
.landing .first-screen {
  display: grid;
  grid-template-columns: minmax(0, 1fr);
  gap: 16px;
  padding: 24px 0 48px;
}
.landing .introduction {
  display: flex;
  flex-direction: column;
}
.landing h1 {
  color: var(--ink);
  font-size: clamp(28px, 3.6vw, 50px);
  font-weight: 650;
  letter-spacing: -0.03em;
  line-height: 1.08;
  text-wrap: balance;
}
.landing .tagline {
  margin-top: 14px;
  font-size: clamp(15px, 1.35vw, 18px);
  line-height: 1.55;
}
.landing .actions {
  display: flex;
  gap: 10px;
  margin-top: clamp(16px, 2vw, 28px);
}
.landing .actions a {
  padding: 7px 18px;
  border: 1px solid var(--vp-c-divider);
  border-radius: 8px;
  font-size: 14px;
  font-weight: 550;
}
.landing .actions a:hover {
  border-color: var(--vp-c-text-2);
}
.landing .actions .primary {
  border-color: var(--ink);
  background: var(--ink);
  color: var(--vp-c-bg);
}
.landing .actions .primary:hover {
  background: var(--vp-c-text-1);
}
.landing .example {
  margin-top: auto;
  padding-top: 16px;
}
.landing .example div.language-ts {
  margin: 0;
  border: 1px solid var(--vp-c-divider);
  border-radius: 14px;
  background: var(--vp-c-bg-soft);
}
.landing .example pre {
  --vp-code-font-size: clamp(11.5px, 1.04vw, 14px);
  --vp-code-line-height: 1.65;
  padding: min(20px, 3.5vw) 0;
  font-size: var(--vp-code-font-size);
  line-height: var(--vp-code-line-height);
}
.landing .example div.language-ts code {
  padding: 0 min(24px, 3.5vw);
}
.landing .example .lang {
  display: none;
}
.landing .caption {
  text-align: center;
}

/* The rest */
.landing .band {
  padding: 48px 0;
  border-top: 1px solid var(--vp-c-divider);
}
.landing .columns {
  display: grid;
  gap: 36px 56px;
}
.landing h2 {
  margin-bottom: 10px;
  color: var(--ink);
  font-size: 20px;
  font-weight: 600;
  letter-spacing: -0.02em;
}
.landing .pages {
  margin-top: 14px;
  color: var(--vp-c-brand-1);
  font-size: 15px;
  font-weight: 500;
  line-height: 28px;
}
.landing dl {
  display: grid;
  gap: 18px;
  margin: 0;
}
.landing dl div {
  display: grid;
  grid-template-columns: 44px 1fr;
}
.landing dt {
  color: var(--vp-c-text-2);
  font-family: var(--vp-font-family-mono);
  font-size: 13px;
}
.landing dd {
  margin: 0;
}

/* A phone has room for the playground's first button on its first screen. */
@media (max-width: 639px) {
  .landing :is(.example, .playground) {
    margin-inline: -12px;
  }
  .landing .introduction .caption {
    display: none;
  }
}
@media (min-width: 768px) {
  .landing .columns {
    grid-template-columns: repeat(3, minmax(0, 1fr));
  }
  .landing .band {
    padding: 72px 0;
  }
  .landing dl {
    grid-column: span 2;
  }
}
@media (min-width: 1000px) {
  .landing .first-screen {
    grid-template-columns: minmax(520px, 1fr) minmax(0, 1fr);
    column-gap: min(56px, 4.4vw);
    align-content: center;
    min-height: min(100svh - var(--vp-nav-height), 900px);
    padding: 24px 0 32px;
  }
  .landing h1 {
    margin-top: 12px;
  }
}
</style>
