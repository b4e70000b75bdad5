export interface ManualText {
  /** The path in the repository. */
  file: string;
  /** The address below /help/. */
  name: string;
  title: string;
  text: string;
}

/** The address below /help/ of a file, or null for one that the console does not contain. */
export function nameOf(file: string): string | null {
  if (!/^(docs\/(guide|reference|examples)|terraform\/docs)\/.*\.md$/.test(file)) return null;
  return file.replace('docs/', '').replace(/(\/README|\/index)?\.md$/, '');
}

/** Where a relative link in the file `from` leads. */
export function resolveLink(from: string, href: string): { file: string; hash: string } {
  const { pathname, hash } = new URL(href, `file:///${from}`);
  return { file: pathname.slice(1), hash: hash.slice(1) };
}

/** The id of a heading, by GitHub's rule, for which the manual's links are written. */
export function headingId(heading: string): string {
  return heading
    .toLowerCase()
    .replace(/[^\p{L}\p{N} _-]/gu, '')
    .replaceAll(' ', '-');
}

export function readManual(texts: ReadonlyMap<string, string>): ManualText[] {
  return [...texts].map(([file, source]) => {
    const text = source.replace(/^---\n.*?\n---\n/s, '');
    return { file, name: nameOf(file) ?? file, title: /^# (.*)/m.exec(text)?.[1] ?? file, text };
  });
}

/** The pages that have every word, each with the line that has most of them. Matches in the title come first. */
export function searchManual(pages: readonly ManualText[], query: string): { page: ManualText; line: string }[] {
  const words = query.toLowerCase().split(/\s+/).filter(Boolean);
  const score = (text: string) => words.filter((word) => text.toLowerCase().includes(word)).length;
  return pages
    .filter((page) => score(page.text) === words.length)
    .sort((a, b) => score(b.title) - score(a.title))
    .map((page) => {
      const lines = page.text.split('\n').filter((line) => line && !line.startsWith('#'));
      const best = lines.reduce((a, b) => (score(b) > score(a) ? b : a), lines[0] ?? '');
      return { page, line: best.replace(/\[([^\]]*)\]\([^)]*\)/g, '$1').replace(/[`|]|\*\*/g, '') };
    });
}
