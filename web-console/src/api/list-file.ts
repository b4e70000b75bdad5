import { type Columns, csv } from '../lib/csv';
import { count } from '../lib/format';
import type { Page, PageQuery } from './filled-page';

export interface ListFile {
  text: string;
  rows: number;
  /** Why rows are missing; null when none is. */
  gap: string | null;
}

/** A page, with the ways in which lists say that they lack rows. */
type ListPage<Row> = Page<Row> & { sample?: { complete: boolean }; missing_regions?: string[] };

const PAGE_SIZE = 500;
const MAX_PAGES = 100;

/** Reads all pages of a list, up to 50,000 rows, into CSV. `keep` is for a filter that the API lacks. */
export async function listFile<Row>(
  read: (query: PageQuery) => Promise<ListPage<Row>>,
  columns: Columns<Row>,
  keep: (row: Row) => boolean = () => true,
): Promise<ListFile> {
  const rows: Row[] = [];
  let gap: string | null = null;
  let after: string | null = null;
  let pages = 0;
  do {
    const page: ListPage<Row> = await read({ 'page[size]': PAGE_SIZE, ...(after ? { 'page[after]': after } : {}) });
    rows.push(...page.data.filter(keep));
    if (page.sample?.complete === false) gap = 'Not every stream and consumer could be read.';
    if (page.missing_regions?.length) gap = `${page.missing_regions.join(' and ')} could not be asked.`;
    after = page.page.next;
  } while (after && ++pages < MAX_PAGES);
  if (after) gap = `It ends after ${count(rows.length)} rows. Narrow the filter, or read the rest through REST.`;
  return { text: csv(columns, rows), rows: rows.length, gap };
}
