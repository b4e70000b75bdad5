import { expect, test } from '@playwright/test';
import MiniSearch from 'minisearch';
import { pagesOf, render } from '../src/pages.ts';
import { options, searchOptions } from '../src/search.ts';
import { questionsOf, sectionsOf } from '../src/sections.ts';
import { readSources } from '../src/sources.ts';
import { QUESTIONS } from './questions.ts';

// This index is filled as VitePress fills its own. site.journey.ts asks the built site the same questions.
const index = new MiniSearch({
  fields: ['title', 'titles', 'text'],
  storeFields: ['titles'],
  ...options,
  searchOptions,
});

test.beforeAll(async () => {
  const sources = readSources();
  const questions = questionsOf(sources);
  for (const [address, html] of await render(pagesOf(sources))) {
    for (const { anchor, titles, text } of sectionsOf(html, questions.get(address))) {
      index.add({ id: `${address}#${anchor}`, title: titles.at(-1), titles: titles.slice(0, -1), text });
    }
  }
});

for (const [question, page] of Object.entries(QUESTIONS)) {
  test(`"${question}" finds ${page} among the first three results`, () => {
    const results = index.search(question).slice(0, 3);
    expect(results.map(({ id }) => String(id).split('#')[0])).toContain(page);
  });
}
