// The files of the manual by their path in the repository. Import this module lazily: it holds all the text.

function byPath(found: Record<string, string>): ReadonlyMap<string, string> {
  return new Map(Object.entries(found).map(([path, content]) => [path.replace('../../../', ''), content]));
}

export const texts = byPath(
  import.meta.glob<string>(
    [
      '../../../docs/guide/*.md',
      '../../../docs/reference/*.md',
      '../../../docs/examples/*.md',
      '../../../terraform/docs/**/*.md',
    ],
    { query: '?raw', import: 'default', eager: true },
  ),
);

export const images = byPath(
  import.meta.glob<string>('../../../docs/images/*.{png,svg}', { query: '?url', import: 'default', eager: true }),
);
