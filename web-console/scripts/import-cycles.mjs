// Fails for any import cycle between files of src/, and for a page that imports the routes. Between folders it fails
// for an import that lies on a cycle and is not listed in import-cycles.txt, and for a listed one that no longer does.
// Type-only and dynamic imports count; tests do not.
import { readdirSync, readFileSync } from 'node:fs';
import { posix } from 'node:path';

const LIST = 'import-cycles.txt';
const RELATIVE_IMPORT = /\b(?:from|import)\s*\(?\s*['"](\.\.?\/[^'"]*)['"]/g;
const src = new URL('../src/', import.meta.url);

const isRouting = (file) => /^[^/]+$|^routes\/|\/routes?\.ts$/.test(file);
const folderOf = (file) => file.split('/')[0];
const files = new Set(
  readdirSync(src, { recursive: true })
    .filter((file) => /(?<!\.test)\.tsx?$/.test(file))
    .sort(),
);

function importsOf(file) {
  const found = [...readFileSync(new URL(file, src), 'utf8').matchAll(RELATIVE_IMPORT)]
    .map(([, path]) => posix.join(posix.dirname(file), path))
    .flatMap((path) => ['', '.ts', '.tsx', '/index.ts', '/index.tsx'].map((ending) => path + ending));
  return new Set(found.filter((path) => files.has(path)));
}

/** A shortest chain of one or more imports, or undefined if there is none. */
function chain(graph, start, end) {
  const chains = new Map([[start, [start]]]);
  for (const [node, before] of chains) {
    for (const next of graph.get(node).keys()) {
      if (next === end) return [...before, next];
      if (!chains.has(next)) chains.set(next, [...before, next]);
    }
  }
}

const faults = [];
const fileImports = new Map([...files].map((file) => [file, importsOf(file)]));
/** For each folder, the folders that it imports, each with one file that does so. */
const imports = new Map([...files].map((file) => [folderOf(file), new Map()]));
const reported = new Set();
for (const [file, targets] of fileImports) {
  const cycle = reported.has(file) ? undefined : chain(fileImports, file, file);
  if (cycle) faults.push(`Files import each other: ${cycle.join(' -> ')}`);
  cycle?.forEach((member) => reported.add(member));
  // The routes must name every page, so their imports do not count between folders.
  if (isRouting(file)) continue;
  for (const target of targets) {
    if (isRouting(target)) faults.push(`src/${file} imports ${target}, but only routes may import routes.`);
    else if (folderOf(target) !== folderOf(file)) imports.get(folderOf(file)).set(folderOf(target), file);
  }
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

for (const [from, targets] of imports) {
  for (const [to, file] of targets) {
    const back = chain(imports, to, from);
    if (back && !listed.delete(`${from} -> ${to}`)) {
      faults.push(`src/${file} imports ${to}/ on a new cycle: ${[from, ...back].join(' -> ')}`);
    }
  }
}
if (faults.length > 0) {
  faults.push(
    `Move the shared code into a file or folder that both already import, or pass it in. Do not add to ${LIST}.`,
  );
}
for (const edge of listed) faults.push(`${LIST}: remove ${edge}, which is no longer on a cycle.`);
if (faults.length > 0) {
  console.error(faults.join('\n'));
  process.exit(1);
}
