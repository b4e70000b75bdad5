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
