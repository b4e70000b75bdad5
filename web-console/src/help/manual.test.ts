import { expect, it } from 'vitest';
import { DOCUMENT } from '../../testing/contract';
import { contentsOf, GUIDE_PAGES } from './contents';
import { images, texts } from './files';
import { headingId, nameOf, readManual, resolveLink } from './manual';
import { type ApiDocument, curlExample, operationsOf, typeText } from './openapi';
import { helpForError, helpForRoute, TOPICS } from '../lib/help-topics';

const pages = readManual(texts);

function hasTarget({ file, hash }: { file: string; hash: string }): boolean {
  if (file.startsWith('docs/images/')) return images.has(file);
  const text = texts.get(file);
  if (text === undefined) return nameOf(file) === null;
  const ids = [...text.matchAll(/^#+ (.*)/gm)].map(([, heading = '']) => headingId(heading));
  return hash === '' || ids.includes(hash) || text.includes(`<a id="${hash}">`);
}

it('contains every page, heading and picture that its links name', () => {
  const links = pages.flatMap(({ file, text }) =>
    [...text.matchAll(/\]\((?!https?:)([^)\s]+)\)/g)].map(([, href = '']) => ({
      from: file,
      ...resolveLink(file, href),
    })),
  );
  expect(links.length).toBeGreaterThan(100);
  expect(links.filter((link) => !hasTarget(link))).toEqual([]);
});

it('lists every page of the guide, and sends routes and errors to pages that exist', () => {
  const guide = pages.map(({ name }) => name).filter((name) => name.startsWith('guide/'));
  expect(GUIDE_PAGES.map(({ name }) => name).sort()).toEqual(guide.sort());
  expect(Object.keys(TOPICS).filter((topic) => !guide.includes(`guide/${topic}`))).toEqual([]);
  expect(helpForRoute('/accounts/$account/streams/$stream/consumers/$consumer')).toBe('/help/guide/consumers');
  expect(helpForError('plan_limit_exceeded')).toBe('/help/guide/plans-and-bills');
});

it('groups every page of the provider, with guides and resources first', () => {
  const groups = contentsOf('terraform', pages);
  expect(groups.slice(0, 2).map(({ title, pages: [first] }) => [title, first?.name])).toEqual([
    ['Guides', 'terraform/guides/getting-started'],
    ['Resources', 'terraform/resources/account'],
  ]);
  expect(groups.flatMap((group) => group.pages)).toHaveLength(
    pages.filter(({ name }) => name.startsWith('terraform/')).length,
  );
});

it('describes the operations of tenants with their types and required headers', () => {
  const document = DOCUMENT as ApiDocument;
  const operations = operationsOf(document);
  expect(operations.filter(({ path }) => path.startsWith('/v1/staff'))).toEqual([]);
  const calls = new Map(operations.map((one) => [one.operationId, curlExample(document, one, 'https://c.test')]));
  expect(calls.get('createStream')).toContain('curl -X POST "https://c.test/v1/accounts/$ACCOUNT/streams"');
  expect(calls.get('deleteStream')).toContain('-H "If-Match: *"');
  expect(typeText(document, { type: ['array', 'null'], items: { $ref: '#/components/schemas/Plan' } })).toBe(
    'list of Plan or null',
  );
});
