import { api, body } from '../api/client';
import { ALL, useList } from '../api/resources';
import type { components } from '../api/schema';
import { usePages } from '../api/use-pages';
import { useQuery } from '../api/use-query';
import { useWrite } from '../api/use-write';

type S = components['schemas'];
export type SchemaSummary = S['SchemaSummary'];
export type SchemaVersion = S['RegistryVersion'];
export type SchemaFormat = SchemaVersion['schemaType'];
export type SchemaInput = S['RegistrySchemaInput'];
export type Settings = S['RegistryConfig'] & S['RegistryMode'];
export type Binding = S['SchemaBinding'];
export type Bindings = S['SchemaBindings'];
export type Trial = S['SchemaBindingsTrial'];
export type Violation = S['SchemaViolation'];

const CHANGES = ['schemas', 'schema-bindings'];
const LIST = '/v1/accounts/{account}/schemas';
const REGISTRY = '/v1/accounts/{account}/schema-registry';
const VERSIONS = `${REGISTRY}/subjects/{subject}/versions` as const;
const BINDINGS = '/v1/accounts/{account}/streams/{stream}/schema-bindings';

export const registryUrl = (account: string): string => window.location.origin + REGISTRY.replace('{account}', account);

export function useSchemas(account: string, q: string | undefined) {
  return usePages(['schemas', account, 'list', q], async (page) =>
    body(await api.GET(LIST, { params: { path: { account }, query: { ...page, q } } })),
  );
}

/** The first 500 schemas whose names contain the text. */
export function useMatchingSchemas(account: string, q: string) {
  return useQuery({
    queryKey: ['schemas', account, 'matching', q],
    queryFn: async () =>
      body(await api.GET(LIST, { params: { path: { account }, query: { ...ALL, q: q || undefined } } })).data,
  });
}

export function useVersions(account: string, subject: string) {
  return useList(['schemas', account, 'versions', subject], async () =>
    body(await api.GET(VERSIONS, { params: { path: { account, subject } } })),
  );
}

/** A number also finds a deleted version, which stored messages may still use. */
export function useVersion(account: string, subject: string, version: number | 'latest') {
  const params = { path: { account, subject, version: String(version) }, query: { deleted: version !== 'latest' } };
  return useQuery({
    queryKey: ['schemas', account, 'version', subject, version],
    queryFn: async () => body(await api.GET(`${VERSIONS}/{version}`, { params })),
    // A form copies the latest version, so it must not get a cached one.
    gcTime: 0,
  });
}

export async function checkSchema(account: string, subject: string, schema: SchemaInput) {
  return body(
    await api.POST(`${REGISTRY}/compatibility/subjects/{subject}/versions`, {
      params: { path: { account, subject } },
      body: schema,
    }),
  );
}

export function useRegister(account: string, subject: string) {
  return useWrite({
    changes: CHANGES,
    send: async (schema: SchemaInput) =>
      body(await api.POST(VERSIONS, { params: { path: { account, subject } }, body: schema })),
  });
}

/** Deletes one version, or all without one. The registry deletes permanently only what is already deleted. */
export async function deleteSchema(
  account: string,
  subject: string,
  version: number | undefined,
  permanent: boolean,
): Promise<void> {
  const query = { permanent };
  if (version === undefined)
    await api.DELETE(`${REGISTRY}/subjects/{subject}`, { params: { path: { account, subject }, query } });
  else
    await api.DELETE(`${VERSIONS}/{version}`, {
      params: { path: { account, subject, version: String(version) }, query },
    });
}

/** The settings that apply to a schema name, or without one the registry's defaults. */
export function useSettings(account: string, subject?: string) {
  const all = { params: { path: { account } } };
  const one = subject && { params: { path: { account, subject }, query: { defaultToGlobal: true } } };
  return useQuery({
    queryKey: ['schemas', account, 'settings', subject],
    queryFn: async (): Promise<Settings> => {
      const [config, mode] = await Promise.all([
        one ? api.GET(`${REGISTRY}/config/{subject}`, one) : api.GET(`${REGISTRY}/config`, all),
        one ? api.GET(`${REGISTRY}/mode/{subject}`, one) : api.GET(`${REGISTRY}/mode`, all),
      ]);
      return { ...body(config), ...body(mode) };
    },
  });
}

export function useSaveSettings(account: string, subject?: string) {
  const all = { params: { path: { account } } };
  const one = subject && { params: { path: { account, subject } } };
  const putMode = (mode: Settings['mode']) =>
    one
      ? api.PUT(`${REGISTRY}/mode/{subject}`, { ...one, body: { mode } })
      : api.PUT(`${REGISTRY}/mode`, { ...all, body: { mode } });
  const putConfig = (config: S['RegistryConfigUpdate']) =>
    one
      ? api.PUT(`${REGISTRY}/config/{subject}`, { ...one, body: config })
      : api.PUT(`${REGISTRY}/config`, { ...all, body: config });
  return useWrite({
    changes: CHANGES,
    send: async ({ mode, compatibilityLevel: compatibility, compatibilityPolicy }: Partial<Settings>) => {
      // The read-only mode also refuses changes of compatibility.
      if (mode && mode !== 'READONLY') await putMode(mode);
      if (compatibility || compatibilityPolicy) await putConfig({ compatibility, compatibilityPolicy });
      if (mode === 'READONLY') await putMode(mode);
    },
  });
}

export function useBindings(account: string, stream: string) {
  return useList(['schema-bindings', account, stream], async () =>
    body(await api.GET(BINDINGS, { params: { path: { account, stream } } })),
  );
}

export function useSaveBindings(account: string, { stream, etag }: Bindings) {
  return useWrite({
    changes: CHANGES,
    send: (bindings: Binding[]) =>
      api.PUT(BINDINGS, { params: { path: { account, stream }, header: { 'If-Match': etag } }, body: { bindings } }),
  });
}

export function useTrial(account: string, stream: string) {
  return useWrite({
    changes: [],
    send: async (binding: Binding) =>
      body(
        await api.PUT(BINDINGS, {
          params: { path: { account, stream }, query: { dry_run: true } },
          body: { bindings: [binding] },
        }),
      ) as Trial,
  });
}
