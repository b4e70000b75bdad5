import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Ajv2020 } from 'ajv/dist/2020.js';
import addFormats from 'ajv-formats';

interface Operation {
  responses: Record<string, { $ref?: string }>;
}

export const DOCUMENT = JSON.parse(
  readFileSync(join(import.meta.dirname, '../../control-plane/src/main/openapi/openapi.json'), 'utf8'),
);
const PATHS: Record<string, Record<string, Operation>> = DOCUMENT.paths;

const ajv = new Ajv2020({
  strict: false,
  allErrors: true,
  validateSchema: false,
  inlineRefs: false,
  code: { optimize: false },
});
addFormats(ajv)
  .addFormat('uint64', /^\d+$/)
  .addFormat('duration-go', /^-?([\d.]+(ns|us|µs|ms|s|m|h))+$/);
ajv.addSchema(DOCUMENT, 'api');

// "{" sorts after letters, so a literal segment wins over a parameter.
const PATTERNS = Object.keys(PATHS)
  .sort()
  .map((path) => ({ path, pattern: new RegExp(`^${path.replace(/{(\w+)}/g, '(?<$1>[^/]+)')}$`) }));

/** The document's path for an address, with the values of its parameters. */
export function matchPath(pathname: string) {
  const match = PATTERNS.find(({ pattern }) => pattern.test(pathname));
  const groups = Object.entries(match?.pattern.exec(pathname)?.groups ?? {});
  return {
    path: match?.path ?? pathname,
    params: Object.fromEntries(groups.map(([name, value]) => [name, decodeURIComponent(value)])),
  };
}

const responsesOf = (method: string, path: string) => PATHS[path]?.[method.toLowerCase()]?.responses ?? {};

/** An operation with two successes uses 200 for its dry run and the higher status for the change. */
export const successOf = (method: string, path: string) =>
  Object.keys(responsesOf(method, path))
    .map(Number)
    .findLast((status) => status < 300);

/** How a JSON response differs from the document. */
export function violationsOf(method: string, path: string, status: number, body: unknown): string[] {
  const responses = responsesOf(method, path);
  const key = status < 400 || status in responses ? status : 'default';
  const response =
    responses[key]?.$ref ??
    `#/paths/${encodeURIComponent(path.replaceAll('/', '~1'))}/${method.toLowerCase()}/responses/${key}`;
  const validate = ajv.getSchema(`api${response}/content/application~1${status < 400 ? '' : 'problem+'}json/schema`);
  const call = `${method} ${path} ${status}`;
  if (!validate) return [`${call} is not in the document`];
  return validate(body)
    ? []
    : (validate.errors ?? []).map((error) => `${call}: ${error.instancePath} ${error.message}`);
}

/** How a JSON request differs from the document. */
export function requestViolationsOf(method: string, path: string, type: string, body: unknown): string[] {
  const pointer = ['paths', path, method.toLowerCase(), 'requestBody', 'content', type, 'schema'].map((part) =>
    encodeURIComponent(part.replaceAll('/', '~1')),
  );
  return ajv.validate(`api#/${pointer.join('/')}`, body) ? [] : [`${method} ${path}: ${ajv.errorsText()}`];
}

interface Schema {
  $ref?: string;
  type?: string | string[];
  format?: string;
  pattern?: string;
  minimum?: number;
  const?: unknown;
  enum?: unknown[];
  examples?: unknown[];
  required?: string[];
  properties?: Record<string, Schema>;
  allOf?: Schema[];
  oneOf?: Schema[];
  anyOf?: Schema[];
}

const TEXTS: Record<string, string> = {
  'date-time': '2026-11-30T09:00:00Z',
  'duration-go': '1s',
  email: 'a@example.com',
};
const KEYS = ['A', 'U'].map((prefix) => prefix.padEnd(56, 'Q'));

function leastOf(schema: Schema): unknown {
  if (schema.$ref) return leastOf(DOCUMENT.components.schemas[schema.$ref.split('/').at(-1) ?? '']);
  const choices = schema.oneOf ?? schema.anyOf;
  if ([schema, ...(choices ?? [])].some(({ type }) => type?.includes('null'))) return null;
  if (schema.allOf) return Object.assign({}, ...schema.allOf.map(leastOf));
  if (choices?.[0] && !schema.type) return leastOf(choices[0]);
  if (schema.enum || 'const' in schema) return schema.enum?.[0] ?? schema.const;
  if (schema.type === 'array') return [];
  if (schema.type === 'boolean') return false;
  if (schema.type === 'integer' || schema.type === 'number') return Math.max(0, schema.minimum ?? 0);
  if (schema.type === 'string') {
    const fitting = ['1', ...KEYS, 'fnd_'.padEnd(28, '0')].find((text) => new RegExp(schema.pattern ?? '').test(text));
    return TEXTS[schema.format ?? ''] ?? schema.examples?.[0] ?? fitting;
  }
  return Object.fromEntries((schema.required ?? []).map((name) => [name, leastOf(schema.properties?.[name] ?? {})]));
}

/** A JSON response with only the required fields, each null, empty, off or 0 where it may be. */
export function leastAnswerOf(method: string, path: string, status: number): unknown {
  const given = responsesOf(method, path)[status];
  const response = given?.$ref ? DOCUMENT.components.responses[given.$ref.split('/').at(-1) ?? ''] : given;
  return leastOf(response?.content?.['application/json']?.schema ?? {});
}
