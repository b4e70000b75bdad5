import { api, body, dryBody } from '../api/client';
import { asApiError } from '../api/error';
import { useRelations } from '../api/relations';
import { useList } from '../api/resources';
import type { components } from '../api/schema';
import { usePages } from '../api/use-pages';
import { useDenied } from '../frame/permissions';
import { useOpenRegions } from '../regions/api';
import { isInbound } from './words';

type S = components['schemas'];
export type Connector = S['Connector'];
export type ConnectorType = Connector['type'];
export type ConnectorCreate = S['ConnectorCreate'];
export type ConnectorPatch = S['ConnectorPatch'];
export type ConnectorTest = S['ConnectorTest'];

/** The queries that a change of a connector outdates. */
export const CHANGES = ['connectors', 'consumers', 'streams', 'limits'];

const ALL = '/v1/accounts/{account}/connectors';
const ONE = `${ALL}/{connector}` as const;
const pathOf = (connector: Connector) => ({ account: connector.account_id, connector: connector.id });
const ifUnchanged = (connector: Connector) => ({ path: pathOf(connector), header: { 'If-Match': connector.etag } });

export function useConnectors(account: string) {
  return usePages(['connectors', account], async (query) =>
    body(await api.GET(ALL, { params: { path: { account }, query } })),
  );
}

export function useConnector(account: string, connector: string) {
  return useList(['connectors', account, connector], async () =>
    body(await api.GET(ONE, { params: { path: { account, connector } } })),
  );
}

/** After a failover, a connector uses the promoted mirror of the stream in its settings. */
export function useLiveStream({ account_id: account, id, stream }: Connector): string {
  const relations = useRelations(account, {}, useOpenRegions(account).length > 1).data;
  return relations?.nodes.find((node) => node.id === id)?.stream ?? stream;
}

/** Why the person may not change a connector of this type, or null. */
export function useChangeDenied(type: ConnectorType): string | null {
  const messages = useDenied(isInbound(type) ? 'messages:write' : 'messages:read');
  return useDenied('connectors:write') ?? messages;
}

export async function createConnector(account: string, connector: ConnectorCreate, key: string): Promise<Connector> {
  return body(
    await api.POST(ALL, { params: { path: { account }, header: { 'Idempotency-Key': key } }, body: connector }),
  );
}

/** Throws if the connector would be refused for anything but its missing stream, which the server checks last. */
export async function checkWithoutStream(account: string, connector: ConnectorCreate): Promise<void> {
  try {
    await api.POST(ALL, { params: { path: { account }, query: { dry_run: true } }, body: connector });
  } catch (error) {
    if (!asApiError(error).fieldReasons.stream) throw error;
  }
}

export async function changeConnector(connector: Connector, patch: ConnectorPatch): Promise<void> {
  await api.PATCH(ONE, {
    params: ifUnchanged(connector),
    headers: { 'Content-Type': 'application/merge-patch+json' },
    body: patch,
  });
}

export async function checkDeletion(connector: Connector) {
  return dryBody(await api.DELETE(ONE, { params: { ...ifUnchanged(connector), query: { dry_run: true } } }));
}

export async function deleteConnector(connector: Connector): Promise<void> {
  await api.DELETE(ONE, { params: ifUnchanged(connector) });
}

export async function testConnector(connector: Connector): Promise<ConnectorTest> {
  return body(await api.POST(`${ONE}/actions/test`, { params: { path: pathOf(connector) } }));
}

export async function actOn(connector: Connector, action: 'pause' | 'resume' | 'reset'): Promise<void> {
  await api.POST(`${ONE}/actions/${action}`, { params: { path: pathOf(connector) } });
}

export async function skipPosition(connector: Connector, position: string): Promise<void> {
  await api.POST(`${ONE}/actions/skip`, { params: { path: pathOf(connector) }, body: { position } });
}
