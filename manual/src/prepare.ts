// Checks the links, then writes the folder from which VitePress builds the site.
import { cpSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { brokenLinks } from './links.ts';
import { pagesOf, render } from './pages.ts';
import { readSources, ROOT } from './sources.ts';

const folder = join(ROOT, 'manual/target/pages');
const pages = pagesOf(readSources());

const broken = brokenLinks(await render(pages));
if (broken.length > 0) {
  process.stderr.write(`The manual has broken links:\n  ${broken.join('\n  ')}\n`);
  process.exit(1);
}

rmSync(folder, { recursive: true, force: true });
cpSync(join(ROOT, 'docs/images'), join(folder, 'images'), { recursive: true });
cpSync(join(ROOT, 'web-console/public/mark.svg'), join(folder, 'public/mark.svg'));
for (const [address, text] of pages) {
  const file = join(folder, `${address.replace(/\/$/, '/index')}.md`);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, text);
}
