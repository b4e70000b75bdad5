import { expect, test } from '@playwright/test';
import { brokenLinks } from '../src/links.ts';
import { sidebar } from '../src/navigation.ts';
import { pagesOf, render } from '../src/pages.ts';
import { addressOf, readSources } from '../src/sources.ts';

const sources = readSources();
const pages = pagesOf(sources);

const withPage = (text: string) => pagesOf(new Map([...sources, ['docs/guide/new.md', `# New\n\n${text}\n`]]));

test('every link leads to a page, heading or file', async () => {
  expect(brokenLinks(await render(pages))).toEqual([]);
});

test('a link to a missing page, heading, file or picture is reported', async () => {
  const links = [
    '[a](gone.md)',
    '[b](workers.md#gone)',
    '[c](#gone)',
    '[d](../../gone.sh)',
    '![e](../images/gone.png)',
  ];
  const broken = brokenLinks(await render(withPage(`${links.join(' ')} [f](#new) \`[g](gone.md)\``)));
  expect(broken.filter((line) => line.startsWith('/guide/new '))).toEqual([
    '/guide/new links to /docs/guide/gone, which does not exist',
    '/guide/new links to /guide/workers#gone, which has no such heading',
    '/guide/new links to /guide/new#gone, which has no such heading',
    '/guide/new links to /gone.sh, which does not exist',
    '/guide/new links to /docs/images/gone.png, which does not exist',
  ]);
});

test('braces, entities and tags show as on GitHub', async () => {
  const html = await render(new Map([['/', '{{a}} `{{b}} &lt;` &lt;c&gt; AT&T <d>\n\n    {{e}}\n']]));
  expect(html.get('/')).toBe(
    '<p>&#123;&#123;a}} <code>&#123;&#123;b}} &amp;lt;</code> &lt;c&gt; AT&amp;T &lt;d&gt;</p>\n' +
      '<pre><code>&#123;&#123;e}}\n</code></pre>\n',
  );
});

test('the menus name every page but the two that the header links to', () => {
  const menus = JSON.stringify(sidebar(sources));
  const unlisted = [...sources.keys()].map(addressOf).filter((address) => !menus.includes(`"link":"${address}"`));
  expect(unlisted).toEqual(['/', '/guide/']);
});

test('a tab shows the section that its link names', () => {
  const page = withPage('<!-- tabs -->\n[Go](../examples/go.md#request)').get('/guide/new');
  expect(page).toMatch(/^== Go\n.*nc\.Request\("help\.me"/ms);
  expect(page).not.toContain('CreateKeyValue');
});

test('a tab for a missing section is refused', () => {
  expect(() => withPage('<!-- tabs -->\n[Go](../examples/go.md#gone)')).toThrow(
    'docs/guide/new.md has a tab for ../examples/go.md#gone',
  );
});

test('the error pages are those of the codes in the reference', () => {
  const rows = sources.get('docs/reference/errors.md')?.split('## REST problems')[1] ?? '';
  const codes = [...pages.keys()].flatMap((address) => /^\/errors\/(.*)/.exec(address)?.[1] ?? []);
  const listed = [...(rows.match(/^\| \d.*/gm) ?? []).join().matchAll(/`([a-z_]+)`/g)].map(([, code]) => code);
  expect(new Set(codes)).toEqual(new Set(listed));
  expect(pages.get('/errors/subject_overlap')).toContain('**Subjects overlap with another stream** (HTTP 422)');
});
