// Generates the field tables of the console and the Terraform provider from the API document.
// With --check it writes nothing and fails when a table is out of date. See docs/internals/adding-to-the-api.md.
import { readFileSync, writeFileSync } from 'node:fs';

const root = new URL('../../', import.meta.url);
const read = (path) => readFileSync(new URL(path, root), 'utf8');
const { schemas } = JSON.parse(read('control-plane/src/main/openapi/openapi.json')).components;

const TABLES = ['StreamCreate', 'ConsumerCreate', 'KvBucketCreate', 'ObjectBucketCreate'];
const HEADER = '// Code generated from openapi.json by web-console/scripts/fields.mjs. DO NOT EDIT.\n';
const FORMATS = { 'duration-go': 'duration', uint64: 'sequence', 'date-time': 'time' };
const LISTS = { text: 'list', duration: 'durations', object: 'objects' };

const referred = (property) => property.$ref?.split('/').pop();
const resolved = (property) => ({ ...schemas[referred(property)], ...property });

function typeOf(property) {
  const schema = resolved(property);
  if (schema.type === 'boolean') return 'flag';
  if (schema.type === 'integer') return schema['x-unit'] === 'bytes' ? 'size' : 'number';
  if (schema.type === 'string') return FORMATS[schema.format] ?? 'text';
  if (schema.type === 'array') return LISTS[typeOf(schema.items)];
  if (schema.additionalProperties?.type === 'string') return 'map';
  return schema.properties && referred(property) ? 'object' : undefined;
}

/** Fields by schema name. A nested schema comes before those that use it. */
const tables = new Map();

function collect(owner) {
  const fields = Object.entries(schemas[owner].properties).map(([name, property]) => {
    const type = typeOf(property);
    if (!type) throw new Error(`${owner}.${name} has a type that the field tables do not support`);
    const members = type.startsWith('object') ? referred(property.items ?? property) : undefined;
    if (members) collect(members);
    // The console and the provider explain the syntax of durations themselves.
    const description = property.description?.replace(/ ?A duration such as .*/, '') || undefined;
    const required = schemas[owner].required?.includes(name) || undefined;
    return { ...resolved(property), name, type, members, description, required };
  });
  tables.set(owner, fields);
}

TABLES.forEach(collect);

const json = JSON.stringify;
const pairs = (object) =>
  Object.entries(object)
    .filter(([, value]) => value !== undefined)
    .map(([key, value]) => `${key}: ${value}`)
    .join(', ');

const tsName = (schema) => `${schema.replace('Create', '').replace(/\B[A-Z]/g, '_$&')}_FIELDS`.toUpperCase();

function tsTable([schema, fields]) {
  const rows = fields.map((field) =>
    pairs({
      name: json(field.name),
      type: json(field.type),
      required: field.required,
      values: json(field.enum),
      default: json(field['x-default']),
      serverDefault: field['x-server-default'],
      change: json(field['x-change']),
      title: json(field.title),
      description: field.title && json(field.description),
      members: field.members && tsName(field.members),
    }),
  );
  return `\n// prettier-ignore\nexport const ${tsName(schema)}: readonly ApiField[] = [\n${rows.map((row) => `  { ${row} },\n`).join('')}];\n`;
}

const GO_TYPES = { text: 'String', flag: 'Bool', number: 'Int', durations: 'DurationList' };
const GO_CHANGES = { never: 'kind.Refused', 'one-way': 'kind.OneWay' };
const goName = (schema) => `${schema[0].toLowerCase()}${schema.slice(1).replace('Create', '')}Fields`;

/** Terraform cannot match the elements of a list with its state, so their members do not follow the server. */
function inList(schema) {
  return [...tables].some(([owner, fields]) =>
    fields.some((field) => field.members === schema && (field.type === 'objects' || inList(owner))),
  );
}

function goUnset(field) {
  if (field['x-server-default']) return 'kind.ByServer';
  if (field.type === 'object' && !schemas[field.members].required && !inList(field.members)) return 'kind.ByMember';
  const value = field['x-default'];
  if (value === undefined || field.type === 'flag') return value;
  return ['number', 'sequence'].includes(field.type) ? `int64(${value})` : json(String(value));
}

function goTable([schema, fields]) {
  const rows = fields.map((field) =>
    pairs({
      Name: json(field.name),
      Type: `kind.${GO_TYPES[field.type] ?? field.type[0].toUpperCase() + field.type.slice(1)}`,
      Mode: field.required ? 'kind.Required' : inList(schema) ? 'kind.Optional' : 'kind.Follow',
      Change: GO_CHANGES[field['x-change']],
      Unset: goUnset(field),
      Removes: field['x-removes-messages'],
      OneOf: field.enum && `[]string{${field.enum.map((value) => json(value)).join(', ')}}`,
      Min: field.maximum && field.minimum,
      Max: field.maximum,
      Doc: json(field.description),
      Attrs: field.members && goName(field.members),
    }),
  );
  return `\nvar ${goName(schema)} = []kind.Attr{\n${rows.map((row) => `\t{${row}},\n`).join('')}}\n`;
}

const generated = {
  'web-console/src/api/fields.gen.ts': ["import type { ApiField } from './field';\n", ...[...tables].map(tsTable)],
  'terraform/internal/catalog/fields_gen.go': [
    '\npackage catalog\n\nimport "github.com/penstock/terraform-provider-penstock/internal/kind"\n',
    ...[...tables].map(goTable),
  ],
};
for (const [path, parts] of Object.entries(generated)) {
  const text = HEADER + parts.join('');
  if (!process.argv.includes('--check')) {
    writeFileSync(new URL(path, root), text);
  } else if (read(path) !== text) {
    console.error(`${path} does not match the API document: run \`npm run api\` in web-console and commit it.`);
    process.exitCode = 1;
  }
}
