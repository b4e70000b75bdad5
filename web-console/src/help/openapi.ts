import { shell } from '../lib/shell';
import { EXAMPLE_BODIES } from './api-examples';

// The parts of OpenAPI 3.1 that the control plane's document uses.

interface Described {
  $ref?: string;
  description?: string;
}

export interface Schema extends Described {
  type?: string | string[];
  format?: string;
  enum?: unknown[];
  default?: unknown;
  examples?: unknown[];
  minimum?: number;
  maximum?: number;
  maxLength?: number;
  maxItems?: number;
  pattern?: string;
  properties?: Record<string, Schema>;
  required?: string[];
  items?: Schema;
  additionalProperties?: Schema | boolean;
  oneOf?: Schema[];
  anyOf?: Schema[];
}

export interface Payload extends Described {
  content?: Record<string, { schema?: Schema }>;
}

interface Parameter extends Described {
  name: string;
  in: string;
  required?: boolean;
  schema?: Schema;
}

interface Definition extends Described {
  operationId: string;
  tags: string[];
  summary: string;
  parameters?: Parameter[];
  requestBody?: Payload;
  responses: Record<string, Payload>;
  security?: object[];
  'x-permission'?: string;
  'x-staff'?: boolean;
}

export interface ApiDocument {
  info: Described;
  tags: { name: string; description?: string }[];
  paths: Record<string, Record<string, Definition>>;
  components: Record<string, Record<string, object>>;
}

export interface Operation extends Definition {
  method: string;
  path: string;
  parameters: Parameter[];
}

/** Follows `$ref`. What stands beside the reference wins. */
export function resolved<T extends Described>(document: ApiDocument, node: T): T {
  const { $ref, ...own } = node;
  if (!$ref) return node;
  const [, , kind = '', name = ''] = $ref.split('/');
  return resolved(document, { ...document.components[kind]?.[name], ...own } as T);
}

/** The operations that a tenant can call. */
export function operationsOf(document: ApiDocument): Operation[] {
  return Object.entries(document.paths).flatMap(([path, methods]) =>
    Object.entries(methods)
      .filter(([, definition]) => definition.operationId && !definition['x-staff'])
      .map(([method, definition]) => ({
        ...definition,
        path,
        method: method.toUpperCase(),
        parameters: (definition.parameters ?? []).map((parameter) => resolved(document, parameter)),
      })),
  );
}

function innerOf({ oneOf, anyOf, items, additionalProperties: values }: Schema): Schema[] {
  return oneOf ?? anyOf ?? (items ? [items] : typeof values === 'object' ? [values] : []);
}

/** Such as "list of string", or "Stream or null". */
export function typeText(document: ApiDocument, given: Schema): string {
  const schema = resolved(document, given);
  if (schema.properties && given.$ref) return given.$ref.replace(/.*\//, '');
  if (schema.enum) return schema.enum.map((value) => JSON.stringify(value)).join(' | ');
  const inner = innerOf(schema)
    .map((part) => typeText(document, part))
    .join(' or ');
  if (!schema.type) return inner || 'any';
  const word = (type: string) => {
    if (type === 'array') return `list of ${inner || 'any'}`;
    if (type === 'object' && inner) return `map of ${inner}`;
    return type === 'string' && schema.format ? `string (${schema.format})` : type;
  };
  return [schema.type].flat().map(word).join(' or ');
}

/** The objects with named fields that a value is or contains. */
export function objectsOf(document: ApiDocument, given: Schema): Schema[] {
  const schema = resolved(document, given);
  return schema.properties ? [schema] : innerOf(schema).flatMap((part) => objectsOf(document, part));
}

export function boundsText(schema: Schema): string {
  return Object.entries({
    default: JSON.stringify(schema.default),
    'at least': schema.minimum,
    'at most': schema.maximum,
    'length at most': schema.maxLength ?? schema.maxItems,
    pattern: schema.pattern,
  })
    .flatMap(([name, value]) => (value === undefined ? [] : `${name} ${value}`))
    .join(', ');
}

export function accessText({ security, 'x-permission': permission }: Operation): string {
  if (security?.length === 0) return 'Needs no sign-in.';
  const caller = takesToken(security) ? 'an API token or a session' : 'a session of the console';
  return `Needs ${caller}${permission ? ` with the permission \`${permission}\`` : ''}.`;
}

function takesToken(security: Definition['security']): boolean {
  return security?.some((scheme) => 'bearer' in scheme) ?? true;
}

export function exampleBody(document: ApiDocument, { operationId, requestBody }: Operation): unknown {
  const [content] = Object.values(requestBody?.content ?? {});
  return EXAMPLE_BODIES[operationId] ?? resolved(document, content?.schema ?? {}).examples?.[0];
}

const PARAMETER_VALUES: Record<string, string> = {
  'Idempotency-Key': '$(openssl rand -hex 16)',
  'If-Match': '*',
  // A shell sets USER by itself.
  user: '$USER_ID',
};

/** The call with shell variables for its required parameters. Null where an API token cannot make it. */
export function curlExample(document: ApiDocument, operation: Operation, origin: string): string | null {
  if (!takesToken(operation.security)) return null;
  const variable = (name: string) => PARAMETER_VALUES[name] ?? `$${name.toUpperCase().replace(/\W+/g, '_')}`;
  const required = (place: string) => operation.parameters.filter((one) => one.required && one.in === place);
  const path = operation.path.replace(/\{(\w+)\}/g, (_, name: string) => variable(name));
  const query = required('query')
    .map(({ name }) => `${encodeURIComponent(name)}=${variable(name)}`)
    .join('&');
  const lines = [
    `curl -X ${operation.method} "${origin}${path}${query && `?${query}`}"`,
    '-H "Authorization: Bearer $PENSTOCK_TOKEN"',
    ...required('header').map(({ name }) => `-H "${name}: ${variable(name)}"`),
  ];
  const [type] = Object.keys(operation.requestBody?.content ?? {});
  if (type) {
    const json = JSON.stringify(exampleBody(document, operation) ?? {}, null, 2).replaceAll('\n', '\n  ');
    lines.push(`-H "Content-Type: ${type}"`, type.endsWith('json') ? `-d ${shell(json)}` : '--data-binary "@$FILE"');
  }
  return lines.join(' \\\n  ');
}
