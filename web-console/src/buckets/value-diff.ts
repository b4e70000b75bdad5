import { diffLines } from 'diff';
import { prettyJson } from './kv';

const CONTEXT_LINES = 3;

function unchanged(lines: string[], first: boolean, last: boolean): string[] {
  const head = first ? 0 : CONTEXT_LINES;
  const tail = last ? 0 : CONTEXT_LINES;
  const marked = lines.map((line) => `  ${line}`);
  const hidden = lines.length - head - tail;
  if (hidden <= 1) return marked;
  return [...marked.slice(0, head), `  … ${hidden} equal lines`, ...marked.slice(lines.length - tail)];
}

/** Changed lines with + and -, JSON laid out first. Empty for equal values, null when it would take too long. */
export function valueDiff(before: string, after: string): string | null {
  if (before === after) return '';
  const [left, right] = [prettyJson(before) ?? before, prettyJson(after) ?? after];
  const [from, to] = left === right ? [before, after] : [left, right];
  const parts = diffLines(from && `${from}\n`, to && `${to}\n`, { timeout: 500 });
  if (!parts) return null;
  return parts
    .flatMap((part, at) => {
      const lines = part.value.replace(/\n$/, '').split('\n');
      if (part.added || part.removed) return lines.map((line) => `${part.added ? '+' : '-'} ${line}`);
      return unchanged(lines, at === 0, at === parts.length - 1);
    })
    .join('\n');
}
