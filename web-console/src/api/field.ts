/** A setting of a stream, consumer or bucket, as the API document describes it. The tables are in fields.gen.ts. */
export interface ApiField {
  name: string;
  type:
    | 'text'
    | 'flag'
    | 'number'
    | 'sequence'
    | 'size'
    | 'duration'
    | 'time'
    | 'list'
    | 'durations'
    | 'map'
    | 'object'
    | 'objects';
  required?: boolean;
  values?: readonly string[];
  default?: string | number | boolean;
  /** The server derives the default from other settings. */
  serverDefault?: boolean;
  change?: 'never' | 'one-way';
  /** The label of a generated control. A field with a hand-written control has none. */
  title?: string;
  description?: string;
  members?: readonly ApiField[];
}

const ZERO: Partial<Record<ApiField['type'], ApiField['default']>> = {
  flag: false,
  number: 0,
  size: 0,
  sequence: '0',
  duration: '0s',
};

/** The value of a field that a request leaves out, where that is fixed. */
export function defaultOf(field: ApiField): ApiField['default'] {
  return field.serverDefault ? undefined : (field.default ?? ZERO[field.type]);
}

/** The names of the fields of these types, nested ones included. */
export function namesOf(fields: readonly ApiField[], ...types: ApiField['type'][]): string[] {
  return fields.flatMap((field) =>
    types.includes(field.type) ? [field.name] : namesOf(field.members ?? [], ...types),
  );
}

/** A form sends every field. This marks only those that differ from their defaults as managed, and leaves the rest to applications. */
export function withManaged<T extends Record<string, unknown>>(
  config: T,
  fields: readonly ApiField[],
  serverDefaults: Record<string, unknown>,
): T {
  const chosen = fields.filter((field) => {
    const value = config[field.name];
    const empty = typeof value === 'object' && Object.keys(value ?? {}).length === 0;
    return !empty && ![undefined, '', serverDefaults[field.name] ?? defaultOf(field)].includes(value as string);
  });
  const managed = chosen.filter(({ name, change }) => change !== 'never' && name !== 'deletion_protection');
  return { ...config, managed_fields: managed.map(({ name }) => name) };
}
