// Joins the parts of the control plane's OpenAPI document and generates src/api/schema.ts from it.
// With --check it writes nothing and fails when a generated file is out of date.
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import openapiTS, { astToString, COMMENT_HEADER } from 'openapi-typescript';

const folder = new URL('../../control-plane/src/main/openapi/', import.meta.url);
const read = (name) => JSON.parse(readFileSync(new URL(`parts/${name}`, folder), 'utf8'));

function addAll(target, entries, part) {
  for (const [name, value] of Object.entries(entries ?? {})) {
    if (name in target) throw new Error(`${part} defines ${name}, which another part has already`);
    target[name] = value;
  }
}

const document = read('common.json');
const parts = readdirSync(new URL('parts/', folder)).filter((name) => name !== 'common.json');
for (const name of parts.sort()) {
  const part = read(name);
  document.tags.push(...(part.tags ?? []));
  addAll(document.paths, part.paths, name);
  for (const [kind, entries] of Object.entries(part.components ?? {})) {
    addAll((document.components[kind] ??= {}), entries, name);
  }
}

const joined = `${JSON.stringify(document, null, 2)}\n`;
const generated = [
  [new URL('openapi.json', folder), joined],
  [new URL('../src/api/schema.ts', import.meta.url), COMMENT_HEADER + astToString(await openapiTS(joined))],
];
for (const [file, text] of generated) {
  if (!process.argv.includes('--check')) {
    writeFileSync(file, text);
  } else if (readFileSync(file, 'utf8') !== text) {
    console.error(`${fileURLToPath(file)} does not match the parts of the API document: run \`npm run api\` and commit it.`);
    process.exitCode = 1;
  }
}
