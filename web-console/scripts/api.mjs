// Generates the control plane's openapi.json from its resources, and src/api/schema.ts from that.
// With --check it only fails when schema.ts is out of date; ApiDocumentTest checks openapi.json.
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import openapiTS, { astToString, COMMENT_HEADER } from 'openapi-typescript';

const root = new URL('../../', import.meta.url);
const check = process.argv.includes('--check');

if (!check) {
  const test = ['-Dtest=ApiDocumentTest', '-Dsurefire.failIfNoSpecifiedTests=false', '-Dapi.write=true', 'test'];
  const maven = ['mvn', '-q', '-Dquick', '-pl', 'control-plane', '-am', ...test];
  execFileSync('./penstock', maven, { cwd: root, stdio: 'inherit' });
}

const document = readFileSync(new URL('control-plane/src/main/openapi/openapi.json', root), 'utf8');
const file = new URL('web-console/src/api/schema.ts', root);
const types = COMMENT_HEADER + astToString(await openapiTS(document));
if (!check) {
  writeFileSync(file, types);
} else if (readFileSync(file, 'utf8') !== types) {
  console.error('src/api/schema.ts does not match openapi.json: run `npm run api` and commit the result.');
  process.exitCode = 1;
}
