import { defineConfig } from 'vitepress';
import { markdown } from '../src/markdown.ts';
import { nav, sidebar } from '../src/navigation.ts';
import { options } from '../src/search.ts';
import { questionsOf, sectionsOf } from '../src/sections.ts';
import { addressOf, BASE, readSources } from '../src/sources.ts';

const sources = readSources();
const questions = questionsOf(sources);

export default defineConfig({
  title: 'Penstock',
  description: 'The manual of Penstock, a multi-tenant message broker that speaks the NATS protocol.',
  lang: 'en-GB',
  base: BASE,
  srcDir: 'target/pages',
  cacheDir: 'target/cache',
  outDir: '../target/manual',
  cleanUrls: true,
  // The menus go into one script, and not into every page.
  metaChunk: true,
  // The manual names the addresses of a local stack.
  ignoreDeadLinks: 'localhostLinks',
  head: [['link', { rel: 'icon', href: `${BASE}mark.svg` }]],
  markdown,
  // The search index is one large script, which loads on the first search.
  vite: { build: { chunkSizeWarningLimit: 2000 } },
  themeConfig: {
    logo: { src: '/mark.svg', alt: '' },
    nav,
    sidebar: sidebar(sources),
    outline: 2,
    notFound: { title: 'Page not found', quote: 'Search for it, or start at the first page.', linkText: 'First page' },
    search: {
      provider: 'local',
      options: {
        detailedView: true,
        miniSearch: {
          options,
          _splitIntoSections: (file, html) =>
            sectionsOf(html, questions.get(addressOf(file.replace(/.*\/target\/pages\//, '')))),
        },
      },
    },
  },
});
