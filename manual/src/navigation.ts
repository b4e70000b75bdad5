// The menus. Each part's README decides the order of its pages, so a new page needs no entry here.
import type { DefaultTheme } from 'vitepress';
import { resolveLink } from '../../web-console/src/help/manual.ts';
import { addressOf, type Sources, titleOf } from './sources.ts';

export const nav: DefaultTheme.NavItem[] = [
  { text: 'Guide', link: '/guide/', activeMatch: '^/guide/' },
  { text: 'Examples', link: '/examples/', activeMatch: '^/examples/' },
  { text: 'Operations', link: '/operations/', activeMatch: '^/operations/' },
  { text: 'Reference', link: '/reference/', activeMatch: '^/(reference|errors|terraform)/' },
  {
    text: 'Project',
    items: [
      { text: 'Changelog', link: '/changelog' },
      { text: 'Security', link: '/security' },
      { text: 'Internals', link: '/internals/' },
      { text: 'Contributing', link: '/contributing' },
    ],
  },
];

function item(file: string, sources: Sources): DefaultTheme.SidebarItem {
  return { text: titleOf(sources.get(file) ?? '').replace(/ \(.*\)$/, ''), link: addressOf(file) };
}

function linkedFiles(text: string, from: string): string[] {
  return [...text.matchAll(/\]\((.+?)\)/g)].map(([, href = '']) => resolveLink(from, href).file);
}

const pagesIn = (folder: string, sources: Sources) => [...sources.keys()].filter((file) => file.startsWith(folder));

/** The README, then the pages in the order of its links, then those that it does not name. */
function part(folder: string, sources: Sources): DefaultTheme.SidebarItem[] {
  const readme = `${folder}README.md`;
  const pages = pagesIn(folder, sources);
  const linked = linkedFiles(sources.get(readme) ?? '', readme).filter((file) => pages.includes(file));
  return [...new Set([readme, ...linked, ...pages])].map((file) => item(file, sources));
}

/** The guide's table has a bold row above each group of pages. */
function guide(sources: Sources): DefaultTheme.SidebarItem[] {
  const readme = 'docs/guide/README.md';
  const table = sources.get(readme)?.match(/^\|[^|]*/gm) ?? [];
  return [...table.join('').matchAll(/\*\*(.+?)\*\*([^*]*)/g)].map(([, text, rows = '']) => ({
    text,
    items: linkedFiles(rows, readme).map((file) => item(file, sources)),
  }));
}

function terraform(sources: Sources): DefaultTheme.SidebarItem[] {
  const pages = pagesIn('terraform/docs/', sources).filter((file) => !file.endsWith('/index.md'));
  const folders = Map.groupBy(pages, (file) => file.split('/')[2] ?? '');
  return [
    item('terraform/docs/index.md', sources),
    ...[...folders].map(([folder, files]) => ({
      text: folder.replace('-', ' ').replace(/^./, (first) => first.toUpperCase()),
      collapsed: true,
      items: files.map((file) => item(file, sources)),
    })),
  ];
}

export function sidebar(sources: Sources): DefaultTheme.SidebarMulti {
  const reference = [...part('docs/reference/', sources), item('terraform/docs/index.md', sources)];
  const about = ['CHANGELOG.md', 'SECURITY.md', 'CONTRIBUTING.md', 'ARCHITECTURE.md'];
  const project = [
    { text: 'Project', items: about.map((file) => item(file, sources)) },
    { text: 'Internals', items: part('docs/internals/', sources) },
  ];
  return {
    '/examples/': part('docs/examples/', sources),
    '/operations/': part('docs/operations/', sources),
    '/reference/': reference,
    '/errors/': reference,
    '/terraform/': terraform(sources),
    '/internals/': project,
    ...Object.fromEntries(about.map((file) => [addressOf(file), project])),
    '/': guide(sources),
  };
}
