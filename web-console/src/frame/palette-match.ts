const GROUPS = ['Go to', 'Run', 'Accounts', 'Help'] as const;

export interface Entry {
  id: string;
  group: (typeof GROUPS)[number];
  text: string;
  mono?: boolean;
  /** What it is, in quiet words behind the name. */
  kind?: string;
  /** Words that find it without being shown. */
  keywords?: string;
  /** Offers the entry only when a typed word occurs in this text, so that objects do not crowd out pages and tasks. */
  onlyFor?: string;
  run: () => void;
}

export interface Match {
  entry: Entry;
  /** The text in pieces; `hit` pieces were typed. */
  pieces: { text: string; hit: boolean }[];
}

/** Every word must occur in the text, its kind or its keywords; words found in the text are marked. */
export function match(entry: Entry, query: string): Match | null {
  const words = query.toLowerCase().split(/[\s/]+/).filter(Boolean);
  const onlyFor = entry.onlyFor?.toLowerCase();
  if (onlyFor && !words.some((word) => onlyFor.includes(word))) return null;
  const text = entry.text.toLowerCase();
  const hits: [number, number][] = [];
  for (const word of words) {
    const at = text.indexOf(word);
    if (at >= 0) hits.push([at, at + word.length]);
    else if (!`${entry.kind ?? ''} ${entry.keywords ?? ''}`.toLowerCase().includes(word)) return null;
  }
  hits.sort((a, b) => a[0] - b[0]);
  const pieces: Match['pieces'] = [];
  let end = 0;
  for (const [from, to] of hits) {
    if (from < end) continue;
    if (from > end) pieces.push({ text: entry.text.slice(end, from), hit: false });
    pieces.push({ text: entry.text.slice(from, to), hit: true });
    end = to;
  }
  if (end < entry.text.length) pieces.push({ text: entry.text.slice(end), hit: false });
  return { entry, pieces };
}

/** Keeps the best matches: whole names, then their starts, then other parts. The best match's group comes first. */
export function search(entries: readonly Entry[], query: string, most = 12): Match[] {
  const found = entries.map((entry) => match(entry, query)).filter((hit) => hit !== null);
  const first = query.trim().toLowerCase();
  const rank = ({ entry, pieces }: Match) => {
    const text = entry.text.toLowerCase();
    if (text.startsWith(first)) return text === first ? 0 : 1;
    return !entry.onlyFor || pieces.some(({ hit }) => hit) ? 2 : 3;
  };
  const group = ({ entry }: Match) => GROUPS.indexOf(entry.group);
  const best = found.sort((a, b) => rank(a) - rank(b) || group(a) - group(b)).slice(0, most);
  const leading = best.find(({ entry }) => entry.group !== 'Help')?.entry.group;
  const place = (hit: Match) => (hit.entry.group === leading ? -1 : group(hit));
  return best.sort((a, b) => place(a) - place(b));
}
