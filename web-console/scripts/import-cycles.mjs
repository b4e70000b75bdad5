// Fails for an import between two folders of src/ that lies on a cycle and is not listed in import-cycles.txt,
// and for a listed import that no longer does. Type-only and dynamic imports count; tests do not.
import { readdirSync, readFileSync } from 'node:fs';
import { posix } from 'node:path';

const LIST = 'import-cycles.txt';
const RELATIVE_IMPORT = /\b(?:from|import)\s*\(?\s*['"](\.\.?\/[^'"]*)['"]/g;
const src = new URL('../src/', import.meta.url);

// The routes must name every page, so imports made by routes/ and by the files directly in src/ do not count.
const files = readdirSync(src, { recursive: true }).filter(
  (file) => /\/.*\.tsx?$/.test(file) && !/^routes\/|\.test\.tsx?$/.test(file),
);

/** For each folder, the folders that it imports, each with one file that does so. */
const imports = new Map(files.map((file) => [file.split('/')[0], new Map()]));
for (const file of files.sort()) {
  const from = file.split('/')[0];
  for (const [, path] of readFileSync(new URL(file, src), 'utf8').matchAll(RELATIVE_IMPORT)) {
    const to = posix.join(posix.dirname(file), path).split('/')[0];
    if (to !== from && imports.has(to)) imports.get(from).set(to, file);
  }
}

/** The folders on a shortest chain of imports, or undefined if there is none. */
function chain(start, end) {
  const chains = new Map([[start, [start]]]);
  for (const [folder, before] of chains) {
    for (const next of imports.get(folder).keys()) if (!chains.has(next)) chains.set(next, [...before, next]);
  }
  return chains.get(end);
}

const listed = new Set(
  readFileSync(new URL(`../${LIST}`, import.meta.url), 'utf8')
    .split('\n')
    .filter((line) => !line.startsWith('#'))
    .flatMap((line) => {
      const [from, ...targets] = line.trim().split(/[:\s]+/);
      return targets.filter(Boolean).map((to) => `${from} -> ${to}`);
    }),
);

const faults = [];
for (const [from, targets] of imports) {
  for (const [to, file] of targets) {
    const back = chain(to, from);
    if (back && !listed.delete(`${from} -> ${to}`)) {
      faults.push(`src/${file} imports ${to}/ on a new cycle: ${[from, ...back].join(' -> ')}`);
    }
  }
}
if (faults.length > 0) {
  faults.push(`Move the shared code into a folder that both already import, or pass it in. Do not add to ${LIST}.`);
}
for (const edge of listed) faults.push(`${LIST}: remove ${edge}, which is no longer on a cycle.`);
if (faults.length > 0) {
  console.error(faults.join('\n'));
  process.exit(1);
}
