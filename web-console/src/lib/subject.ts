/** Why a filter cannot be used as a subject of a stream or consumer; null when it can. */
export function subjectProblem(subject: string): string | null {
  if (subject === '') return 'A subject needs at least one token.';
  if (/\s/.test(subject)) return `${subject} holds a space; subjects have none.`;
  const tokens = subject.split('.');
  if (tokens.some((token) => token === '')) return `${subject} has an empty token; tokens stand between single dots.`;
  const rest = tokens.indexOf('>');
  if (rest >= 0 && rest !== tokens.length - 1) return `${subject} has > before its end; > is only the last token.`;
  return null;
}

/** Why a message cannot be published on a subject; null when it can. */
export function literalProblem(subject: string): string | null {
  if (subject === '') return 'A subject is needed.';
  const wild = subject.split('.').some((token) => token === '*' || token === '>');
  return subjectProblem(subject) ?? (wild ? `${subject} has a wildcard; one whole subject is needed.` : null);
}

/** A subject that can be published on, made from a filter. */
export function exampleSubject(filter: string | undefined): string {
  if (!filter) return 'hello.world';
  return filter
    .split('.')
    .map((token) => (token === '>' ? 'new' : token === '*' ? 'one' : token))
    .join('.');
}

/** The subjects of a typed list. A semicolon is a legal character of a subject, so it gets a hint and separates nothing. */
export function subjectsIn(text: string): string[] {
  return text.split(/[\s,]+/).filter(Boolean);
}

/** True when some subject matches both filters. */
export function subjectsOverlap(a: string, b: string): boolean {
  const left = a.split('.');
  const right = b.split('.');
  for (let i = 0; ; i++) {
    const l = left[i];
    const r = right[i];
    if (l === undefined && r === undefined) return true;
    if (l === '>') return r !== undefined;
    if (r === '>') return l !== undefined;
    if (l === undefined || r === undefined) return false;
    if (l !== '*' && r !== '*' && l !== r) return false;
  }
}

/** A valid subject that is very likely a slip, and the subjects that were probably meant. */
export interface SubjectHint {
  text: string;
  instead: string[];
}

/** Null when nothing looks like a slip. The broker takes all of these subjects, so a hint blocks nothing. */
export function subjectHint(subject: string): SubjectHint | null {
  const hint = (text: string, ...instead: string[]) => ({ text, instead: instead.filter((one) => subjectProblem(one) === null) });
  const unquoted = subject.replace(/^["'`“”„‘’[]+|["'`“”‘’\]]+$/g, '');
  if (unquoted !== subject && /["'`“”„‘’]/.test(subject)) return hint(`The quotes are part of the subject ${subject}.`, unquoted);
  if (/[;,]/.test(subject) && !subject.includes('{{')) return hint(`${subject} is one subject, not a list.`, ...subject.split(/[;,]/));
  const tokens = subject.split(subject.includes('.') ? '.' : '/');
  const foreign = new Map([
    ['#', '>'],
    ['**', '>'],
    ['+', '*'],
  ]);
  const other = tokens.find((token) => foreign.has(token));
  if (other) return hint(`${other} is no wildcard here: * is one token, > is the rest.`, tokens.map((token) => foreign.get(token) ?? token).join('.'));
  if (subject.split('.').some((token) => token.length > 1 && /[*>]/.test(token))) {
    const parted = subject.replace(/([^.*>])([*>])/g, '$1.$2').replace(/([*>])([^.*>])/g, '$1.$2');
    return hint(`${subject} has no wildcard where * or > is joined to other characters.`, ...(parted === subject ? [] : [parted]));
  }
  return null;
}

/** Names of streams and consumers: all that the broker takes. */
export function nameProblem(name: string): string | null {
  if (name === '') return 'A name is needed.';
  const found = /[ .*>/\\\p{Cc}]/u.exec(name)?.[0];
  if (found) return `${name} holds ${found === ' ' ? 'a space' : /\p{Cc}/u.test(found) ? 'a control character' : found}; a name has no spaces and none of . * > / \\`;
  return new TextEncoder().encode(name).length > 255 ? 'A name has 255 bytes at most.' : null;
}

/** The name nearest to what was typed, by edit distance; null when none is close. */
export function closest(typed: string, names: readonly string[]): string | null {
  let best: { name: string; distance: number } | null = null;
  const wanted = typed.toLowerCase();
  for (const name of names) {
    const distance = editDistance(wanted, name.toLowerCase());
    if (!best || distance < best.distance) best = { name, distance };
  }
  return best && best.distance <= Math.max(2, Math.ceil(best.name.length / 2)) ? best.name : null;
}

function editDistance(a: string, b: string): number {
  let previous = Array.from({ length: b.length + 1 }, (_, i) => i);
  for (let i = 1; i <= a.length; i++) {
    const row = [i];
    for (let j = 1; j <= b.length; j++) {
      const swap = (previous[j - 1] as number) + (a[i - 1] === b[j - 1] ? 0 : 1);
      row[j] = Math.min((previous[j] as number) + 1, (row[j - 1] as number) + 1, swap);
    }
    previous = row;
  }
  return previous[b.length] as number;
}
