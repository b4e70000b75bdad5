// Splits a page into the sections that the search finds.
import type { Sources } from './sources.ts';

export interface Section {
  anchor: string;
  /** The page's title, and the section's own. */
  titles: string[];
  text: string;
}

const SECTION = /<h\d id="(.*?)".*?>(.*?)<\/h\d>(.*?)(?=<h\d id="|$)/gs;
const CONTENTS_ROW = /^\| \[.+?\]\(([\w-]+)\.md\) \| (.*) \|$/gm;

const withoutTags = (html: string) => html.replace(/<[^>]*>|&ZeroWidthSpace;/g, '').trim();

/** What each page answers, by address, from the tables of contents of the guide and the reference. */
export function questionsOf(sources: Sources): Map<string, string> {
  return new Map(
    ['guide', 'reference'].flatMap((part) => {
      const rows = sources.get(`docs/${part}/README.md`)?.matchAll(CONTENTS_ROW) ?? [];
      return [...rows].map(([, page, question = '']) => [`/${part}/${page}`, question] as const);
    }),
  );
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
