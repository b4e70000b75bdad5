import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, type Page } from '@playwright/test';
import { Ajv2020 } from 'ajv/dist/2020.js';
import { addresses, root } from './stack.ts';

const ajv = new Ajv2020({ strict: false, validateFormats: false, allErrors: true });
const file = join(root, 'control-plane', 'src', 'main', 'openapi', 'openapi.json');
ajv.addSchema(JSON.parse(readFileSync(file, 'utf8')) as object, 'api', undefined, false);

/** Gets `route` (below /v1, with `{name}` for each of `ids`) and checks the answer against the API document. */
export async function expectAsDocumented(page: Page, route: string, ids: Record<string, string>): Promise<void> {
  const path = route.replace(/\{(\w+)\}/g, (_, name: string) => ids[name] ?? '');
  const answer = await page.request.get(addresses().api + path);
  expect(answer.status(), `${path}: ${await answer.text()}`).toBe(200);
  const operation = encodeURIComponent(`/v1${route.replace(/\?.*/, '')}`.replaceAll('/', '~1'));
  const schema = { $ref: `api#/paths/${operation}/get/responses/200/content/application~1json/schema` };
  expect.soft(ajv.validate(schema, await answer.json()), `${path}: ${ajv.errorsText()}`).toBe(true);
}
