import { createMarkdownRenderer } from 'vitepress';
import { errorPages } from './errors.ts';
import { markdown } from './markdown.ts';
import { addressOf, ROOT, type Sources } from './sources.ts';
import { withTabs } from './tabs.ts';

/** The Markdown of every page of the site, by address. */
export function pagesOf(sources: Sources): Map<string, string> {
  const written = [...sources.keys()].map((file) => [addressOf(file), withTabs(file, sources)] as const);
  return new Map([...written, ...errorPages(sources)]);
}

/** The HTML of each page by address, from the renderer of the build. It skips the slow colouring of code. */
export async function render(pages: ReadonlyMap<string, string>): Promise<Map<string, string>> {
  const md = await createMarkdownRenderer(ROOT, { ...markdown, highlight: () => '' });
  return new Map([...pages].map(([address, text]) => [address, md.render(text, { cleanUrls: true })]));
}
