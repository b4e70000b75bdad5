// How the search reads and ranks words. The build and the browser both use this module.
import type { Options, SearchOptions } from 'minisearch';
import { stemmer } from 'stemmer';

const STOP_WORDS = new Set(
  `a about an and are as at be by can could do does for from goes happens how i if in into is it its many me much my
  of on or our should that the there this to we what when where which who why will with you your`.split(/\s+/),
);

/** A word of the manual, and what readers may type for it. */
const SYNONYMS: [string, string][] = [
  ['alert', 'notify notification alarm'],
  ['cost', 'price pay'],
  ['delete', 'remove'],
  ['fail', 'down crash die outage'],
  ['kubernetes', 'k8s helm'],
  ['letter', 'dlq poison'],
  ['limit', 'maximum max largest'],
  ['member', 'teammate colleague'],
  ['move', 'migrate'],
  ['node', 'server broker'],
  ['organisation', 'organization'],
  ['publish', 'send produce'],
  ['sign', 'login sso oidc okta entra'],
  ['speed', 'fast throughput performance benchmark'],
  ['subject', 'topic'],
  ['tls', 'ssl https'],
  ['webhook', 'callback endpoint'],
];

/** Newcomers look for tasks, so the guide comes before the pages for contributors. */
function weightOf(id: string): number {
  if (id.includes('/guide/')) return 1.5;
  return /\/(internals\/|terraform\/|errors\/|changelog#|contributing#|architecture#)/.test(id) ? 0.4 : 1;
}

const stem = (word: string) => (STOP_WORDS.has(word.toLowerCase()) ? null : stemmer(word));

function withSynonyms(word: string): string[] {
  const own = stem(word);
  if (own === null) return [];
  const synonyms = SYNONYMS.find(([, others]) => others.split(' ').some((other) => stem(other) === own));
  return synonyms ? [stemmer(synonyms[0]), own] : [own];
}

export const options: Pick<Options, 'processTerm'> = { processTerm: stem };

export const searchOptions: SearchOptions = {
  processTerm: withSynonyms,
  boost: { title: 4, titles: 2, text: 1 },
  // The top of a page, which has no titles above it, stands for the whole page.
  boostDocument: (id, _term, stored) => weightOf(id) * ((stored?.titles as string[]).length === 0 ? 1.3 : 1),
  // Only the last word may still be incomplete.
  prefix: (term, i, terms) => i === terms.length - 1 && term.length > 2,
  fuzzy: (term) => (term.length > 5 ? 1 : false),
};
