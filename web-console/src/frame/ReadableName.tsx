import { api, body } from '../api/client';
import { useQuery } from '../api/use-query';
import { useDenied } from './permissions';

/** The connector that a consumer is named after. */
export const connectorIdOf = (consumer: string) => /^connector-(conn_[0-9A-Z]{26})(-reset)?$/.exec(consumer)?.[1];

function ConnectorName({ account, connector }: { account: string; connector: string }) {
  const name = useQuery({
    queryKey: ['connectors', account, 'names'],
    queryFn: async () =>
      body(
        await api.GET('/v1/accounts/{account}/connectors', {
          params: { path: { account }, query: { 'page[size]': 100 } },
        }),
      ),
    enabled: useDenied('connectors:read') === null,
  }).data?.data.find(({ id }) => id === connector)?.name;
  return `${name ?? connector} (connector)`;
}

/** Shows a connector's consumer, user or connection under the connector's name. */
export function ReadableName({ account, name }: { account: string; name: string }) {
  const connector = connectorIdOf(name);
  return connector ? <ConnectorName account={account} connector={connector} /> : name;
}
