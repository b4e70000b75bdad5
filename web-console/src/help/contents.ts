import index from '../../../docs/guide/README.md?raw';

/** The pages of the guide, from the table on its first page. */
export const GUIDE_PAGES = [...index.matchAll(/^\| \[(.+?)\]\(([\w-]+)\.md\) \| (.*) \|$/gm)].map(
  ([, title = '', file = '', question = '']) => ({ name: `guide/${file}`, title, question }),
);
