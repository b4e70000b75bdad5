/** Deeper text is left as it is: its indentation would grow with the square of its length. */
const DEEPEST = 64;

/** The index after the string that opens at `start`. */
function endOfString(text: string, start: number): number {
  let at = start + 1;
  while (text[at] !== '"') at += text[at] === '\\' ? 2 : 1;
  return at + 1;
}

/** For reading: shows `\u00fc` as ü. Escapes of quotes, backslashes and invisible characters stay. */
export function withLetters(json: string): string {
  return json.replace(/\\\\|\\u[dD][89abAB][\da-fA-F]{2}\\u[\da-fA-F]{4}|\\u[\da-fA-F]{4}/g, (escape) => {
    const letter = JSON.parse(`"${escape}"`) as string;
    return /["\\\p{C}\p{Z}]/u.test(letter) ? escape : letter;
  });
}

/**
 * Indents JSON by changing only the white space between its tokens, so numbers, escapes, repeated keys and the order
 * of keys stay as they were written. Null for text that is not JSON.
 */
export function layOutJson(text: string): string | null {
  try {
    JSON.parse(text);
  } catch {
    return null;
  }
  let out = '';
  let depth = 0;
  let justOpened = false;
  const newLine = () => `\n${'  '.repeat(depth)}`;
  for (let at = 0; at < text.length;) {
    const char = text.charAt(at);
    const end = char === '"' ? endOfString(text, at) : at + 1;
    if (char === '}' || char === ']') {
      depth -= 1;
      out += justOpened ? char : newLine() + char;
      justOpened = false;
    } else if (!' \t\r\n'.includes(char)) {
      if (justOpened) out += newLine();
      out += char === ',' ? char + newLine() : char === ':' ? ': ' : text.slice(at, end);
      justOpened = char === '{' || char === '[';
      if (justOpened && ++depth > DEEPEST) return null;
    }
    at = end;
  }
  return out;
}
