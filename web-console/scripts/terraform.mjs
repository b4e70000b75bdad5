// Prints the HCL that the console's "Copy as Terraform" gives for objects as the API answers them.
//
//   npm run -s terraform -- KIND FILE [--label NAME] [--ref ID=EXPRESSION]... [--import]
//   npm run -s terraform -- all FILE  [--ref ID=EXPRESSION]... [--import]
//   npm run -s terraform -- whole-account ID    (reads PENSTOCK_ENDPOINT with PENSTOCK_TOKEN)
//
// FILE is - for standard input. With "all" it holds [{"kind": "stream", "object": {...}, "label": "optional"}, ...]; objects
// in it refer to each other. --ref puts an expression in place of an id; --import adds the import block of each.
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { runnerImport } from 'vite';

const root = fileURLToPath(new URL('..', import.meta.url));
const load = async (path) => (await runnerImport(`${root}src/${path}`, { root, configFile: false, logLevel: 'error' })).module;
const { render, renderAll, TERRAFORM_KINDS } = await load('terraform/render.ts');

function fail(text) {
  console.error(text);
  process.exit(2);
}

const [kind, file, ...rest] = process.argv.slice(2);
if (!kind || !file) fail(`Usage: npm run -s terraform -- KIND FILE [--label NAME] [--ref ID=EXPRESSION]... [--import]\nKinds: all, ${TERRAFORM_KINDS.join(', ')}`);
if (kind === 'whole-account') {
  const { PENSTOCK_ENDPOINT: origin, PENSTOCK_TOKEN: token } = process.env;
  const send = globalThis.fetch;
  globalThis.fetch = (request) => send(request, { headers: { Authorization: `Bearer ${token}` } });
  globalThis.window = { location: { origin } };
  const read = async (path) => (await globalThis.fetch(`${origin}/v1/${path}`)).json();
  const { accountAsTerraform } = await load('settings/account-terraform.ts');
  const account = await read(`accounts/${file}`);
  const text = await accountAsTerraform(account, await read(`projects/${account.project_id}`));
  await new Promise((written) => process.stdout.write(text, written));
  process.exit(0);
}
if (kind !== 'all' && !TERRAFORM_KINDS.includes(kind)) fail(`${kind} is no kind. Kinds: all, ${TERRAFORM_KINDS.join(', ')}`);

const references = new Map();
let label;
let imports = false;
for (let at = 0; at < rest.length; at++) {
  const word = rest[at];
  if (word === '--import') imports = true;
  else if (word === '--label') label = rest[++at];
  else if (word === '--ref') {
    const [, id, expression] = /^([^=]+)=(.+)$/.exec(rest[++at] ?? '') ?? [];
    if (!id) fail('--ref takes ID=EXPRESSION, such as acct_01J…=penstock_account.orders.id');
    references.set(id, expression);
  } else fail(`${word} is no option.`);
}

let input;
try {
  input = JSON.parse(readFileSync(file === '-' ? 0 : file, 'utf8'));
} catch (error) {
  fail(`${file} could not be read as JSON: ${error.message}`);
}
const made = kind === 'all' ? renderAll(input, references) : [render(kind, input, { label, references })];
process.stdout.write(made.map((one) => one.resource + (imports ? `\n${one.importBlock}` : '')).join('\n'));
