export interface Page<Row> {
  data: Row[];
  page: { next: string | null };
}

export interface PageQuery {
  'page[size]': number;
  'page[after]'?: string;
}

const MOST_REQUESTS = 10;

/** Reads on until there are `size` rows. Pages of keys and objects come short or empty where many are deleted. */
export async function filledPage<Row>(
  size: number,
  read: (query: PageQuery) => Promise<Page<Row>>,
): Promise<Page<Row>> {
  let { data, page } = await read({ 'page[size]': size });
  for (let requests = 1; page.next && data.length < size && requests < MOST_REQUESTS; requests++) {
    const more = await read({ 'page[size]': size - data.length, 'page[after]': page.next });
    data = [...data, ...more.data];
    page = more.page;
  }
  return { data, page };
}
