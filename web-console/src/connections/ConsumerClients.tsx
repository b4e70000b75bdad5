import { Link } from '@tanstack/react-router';
import { useConnections } from './api';
import { count } from '../lib/format';
import { Listing } from '../ui/Listing';
import { Section } from '../ui/Page';
import { ClientList } from './ClientList';
import { MissingNodes } from './parts';

const SHOWN = 10;

interface Props {
  accountId: string;
  stream: string;
  consumer: string;
  /** Of a push consumer, whose clients are its subscribers. */
  deliverSubject?: string | null | undefined;
}

/** The clients that take a consumer's messages. */
export function useConsumerClients({ accountId, stream, consumer, deliverSubject }: Props) {
  const filter = deliverSubject
    ? { 'filter[subject]': deliverSubject }
    : { 'filter[consumer]': `${stream}/${consumer}` };
  return useConnections(accountId, { ...filter, 'page[size]': SHOWN });
}

/** The section of a consumer's page that says which clients take its messages. */
export function ConsumerClients(props: Props) {
  const { accountId: account, stream, consumer, deliverSubject } = props;
  const pulled = `${stream}/${consumer}`;
  const clients = useConsumerClients(props);
  const all = (
    <Link
      to="/accounts/$account/connections"
      params={{ account }}
      search={deliverSubject ? { subject: deliverSubject } : { consumer: pulled }}
    >
      All {count(clients.total ?? 0)}
    </Link>
  );
  const none = deliverSubject
    ? 'No client subscribes to its deliver subject.'
    : 'No connected client has pulled from it.';
  return (
    <Section title="Clients" end={clients.hasNextPage ? all : null}>
      <MissingNodes missing={clients.missing} />
      <Listing query={clients} what="its clients" columns={['Client']} rows={1} empty={<p className="ink2">{none}</p>}>
        {(rows) => <ClientList account={account} caption="Clients of the consumer" rows={rows} />}
      </Listing>
    </Section>
  );
}
