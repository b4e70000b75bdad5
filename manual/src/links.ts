// Turns the links of the repository into those of the site, and finds broken ones.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { resolveLink } from '../../web-console/src/help/manual.ts';
import { addressOf, ROOT, type Sources } from './sources.ts';

/** Matches code first, so that a link inside code stays as it is. */
const CODE_OR_LINK = /^ *```[^]*?^ *```|`[^`]*`|(!?)\[((?:`[^`]*`|[^[\]`])*)\]\((?!\w+:)([^)\s]+)\)/gm;

/** GitHub Actions sets these variables. Without them, a link to a source file becomes plain text. */
function sourceUrl(file: string): string | undefined {
  const { GITHUB_SERVER_URL: server, GITHUB_REPOSITORY: repository, GITHUB_SHA: commit } = process.env;
  return server && repository && commit ? `${server}/${repository}/blob/${commit}/${file}` : undefined;
}

/** A link to a missing file keeps its path in the repository, which `brokenLinks` then reports. */
export function rewriteLinks(text: string, from: string, sources: Sources): string {
  return text.replace(CODE_OR_LINK, (code, image: string, label: string, href?: string) => {
    if (href === undefined) return code;
    const { file, hash } = resolveLink(from, href);
    const link = (target: string) => `${image}[${label}](${target}${hash && `#${hash}`})`;
    if (sources.has(file)) return link(addressOf(file));
    if (!existsSync(join(ROOT, file))) return `[${label}](/${file})`;
    if (image) return link(addressOf(file));
    const url = sourceUrl(file);
    return url ? link(url) : label;
  });
}

/** Describes each link whose page or anchor is missing. `pages` holds HTML by address. */
export function brokenLinks(pages: ReadonlyMap<string, string>): string[] {
  return [...pages].flatMap(([from, html]) =>
    [...html.matchAll(/<a [^>]*?href="(?!\w+:)([^"]*)"/g)].flatMap(([, href = '']) => {
      const [address, anchor] = href.split('#');
      const target = pages.get(address || from);
      if (target === undefined) return `${from} links to ${href}, which does not exist`;
      return anchor && !target.includes(` id="${anchor}"`) ? `${from} links to ${href}, which has no such heading` : [];
    }),
  );
}
