import index from '../../../docs/guide/README.md?raw';
import type { ManualText } from './manual';

/** The pages of the guide, from the table on its first page. */
export const GUIDE_PAGES = [...index.matchAll(/^\| \[(.+?)\]\(([\w-]+)\.md\) \| (.*) \|$/gm)].map(
  ([, title = '', file = '', question = '']) => ({ name: `guide/${file}`, title, question }),
);

type Listed = Pick<ManualText, 'name' | 'title'>;

const TERRAFORM_FOLDERS = {
  guides: 'Guides',
  resources: 'Resources',
  'data-sources': 'Data sources',
  'ephemeral-resources': 'Ephemeral resources',
  actions: 'Actions',
  'list-resources': 'List resources',
  functions: 'Functions',
};

/** The pages of one part of the manual. A short part has one group without a title. */
export function contentsOf(part: string, pages: readonly Listed[]): { title?: string; pages: Listed[] }[] {
  const below = (folder: string) => pages.filter(({ name }) => name.startsWith(`${folder}/`));
  if (part !== 'terraform') return [{ pages: part === 'guide' ? GUIDE_PAGES : below(part) }];
  const rank = ({ name }: Listed) => (name.endsWith('/getting-started') ? 0 : 1);
  return Object.entries(TERRAFORM_FOLDERS).map(([folder, title]) => ({
    title,
    pages: below(`terraform/${folder}`)
      .sort((a, b) => rank(a) - rank(b))
      .map((page) => ({ name: page.name, title: page.title.replace(/ \(.*\)$/, '') })),
  }));
}
