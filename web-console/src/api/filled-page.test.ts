import { expect, it } from 'vitest';
import { filledPage } from './filled-page';

it('reads on through short pages, and stops when the rows are there', async () => {
  const pages = [[], ['a'], ['b', 'c'], ['d']];
  const read = await filledPage(3, (query) => {
    const at = Number(query['page[after]'] ?? 0);
    return Promise.resolve({ data: pages[at] ?? [], page: { next: String(at + 1) } });
  });
  expect(read).toEqual({ data: ['a', 'b', 'c'], page: { next: '3' } });
});

it('gives up on endless empty pages, and still says that there is more', async () => {
  const empty = { data: [], page: { next: 'more' } };
  expect(await filledPage(3, () => Promise.resolve(empty))).toEqual(empty);
});
