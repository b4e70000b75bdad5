// A paragraph after the line `<!-- tabs -->` links to one section for each language. The site shows those sections
// as tabs in its place. GitHub and the console show the paragraph.
import { headingId, resolveLink } from '../../web-console/src/help/manual.ts';
import { rewriteLinks } from './links.ts';
import type { Sources } from './sources.ts';

const MARKED_PARAGRAPH = /^<!-- tabs -->\n((?:.+\n?)+)/m;

function section(text: string, id: string): string | undefined {
  const sections = text.split(/^## (.*)\n/m);
  const heading = sections.findIndex((part, i) => i % 2 === 1 && headingId(part) === id);
  return heading < 0 ? undefined : sections[heading + 1];
}

function tabs(paragraph: string, from: string, sources: Sources): string {
  const panels = [...paragraph.matchAll(/\[(.+?)\]\((.+?)\)/g)].map(([, label, href = '']) => {
    const { file, hash } = resolveLink(from, href);
    const page = sources.get(file) ?? '';
    const text = section(page, hash);
    if (text === undefined) throw new Error(`${from} has a tab for ${href}, which is not a section of the manual`);
    const run = hash === 'install' ? (section(page, 'run') ?? '') : '';
    return `== ${label}\n${rewriteLinks(text + run, file, sources)}\n`;
  });
  return `:::tabs key:language\n${panels.join('')}:::\n`;
}

/** The Markdown of a file as the site needs it, with tabs and the site's links. */
export function withTabs(file: string, sources: Sources): string {
  return (sources.get(file) ?? '')
    .split(MARKED_PARAGRAPH)
    .map((part, i) => (i % 2 === 1 ? tabs(part, file, sources) : rewriteLinks(part, file, sources)))
    .join('');
}
