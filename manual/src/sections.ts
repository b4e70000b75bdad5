// Splits a page into the sections that the search finds.
import type { Sources } from './sources.ts';

export interface Section {
  anchor: string;
  /** The page's title, and the section's own. */
  titles: string[];
  text: string;
}

const SECTION = /<h\d id="(.*?)".*?>(.*?)<\/h\d>(.*?)(?=<h\d id="|$)/gs;

const withoutTags = (html: string) => html.replace(/<[^>]*>|&ZeroWidthSpace;/g, '').trim();

/** The question that each page of the guide answers, by address, from the guide's table of contents. */
export function questionsOf(sources: Sources): Map<string, string> {
  const rows = sources.get('docs/guide/README.md')?.matchAll(/^\| \[.+?\]\(([\w-]+)\.md\) \| (.*) \|$/gm) ?? [];
  return new Map([...rows].map(([, page, question = '']) => [`/guide/${page}`, question]));
}

/** The question joins the page's title. Tabs are left out, because the search finds them on their own pages. */
export function sectionsOf(html: string, question?: string): Section[] {
  const content = html.replace(/<PluginTabs .*?<\/PluginTabs>/gs, '');
  const sections = [...content.matchAll(SECTION)].map(([, anchor = '', title = '', text = '']) => ({
    anchor,
    title: withoutTags(title),
    text: withoutTags(text),
  }));
  const page = sections[0]?.title ?? '';
  return sections.map(({ anchor, title, text }, i) => ({
    anchor,
    text,
    titles: i > 0 ? [page, title] : [question ? `${page}: ${question}` : page],
  }));
}
