// The `type` of a REST problem is the address /errors/CODE. These pages come from the enum that defines the codes.
import { helpForError } from '../../web-console/src/lib/help-topics.ts';
import { read, type Sources, titleOf } from './sources.ts';

const ENUM = 'libraries/support/src/main/java/io/penstock/support/problem/ErrorCode.java';
const CONSTANT = /(?:\/\*\* ([^*]*) \*\/\s+)?\b([A-Z_]+)\(\s*(\d+),\s+"(.*)"\)/g;

/** Markdown by address. */
export function errorPages(sources: Sources): [string, string][] {
  return [...read(ENUM).matchAll(CONSTANT)].map(([, cause = '', name = '', status, title]) => {
    const code = name.toLowerCase();
    const help = helpForError(code).replace('/help', '');
    const guide = sources.get(`docs${help}.md`);
    const paragraphs = [
      `# \`${code}\``,
      `**${title}** (HTTP ${status})`,
      `${cause} The answer's \`detail\` describes your case.`,
      guide ? `See [${titleOf(guide)}](${help}).` : '',
      '[REST problems](/reference/errors#rest-problems) lists all codes, and says which ones to retry.',
    ];
    return [`/errors/${code}`, `${paragraphs.filter(Boolean).join('\n\n')}\n`];
  });
}
