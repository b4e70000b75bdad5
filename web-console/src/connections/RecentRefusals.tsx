import { Link } from '@tanstack/react-router';
import { useConnectionEvents } from './api';
import { Section } from '../ui/Page';
import { EventsTable } from './EventsTable';

const SHOWN = 4;

/** The overview's section of the latest refusals. It is left out while there are none or they cannot be read. */
export function RecentRefusals({ accountId: account }: { accountId: string }) {
  const { data } = useConnectionEvents(account, { 'filter[type]': 'refusal', 'page[size]': SHOWN });
  if (!data?.length) return null;
  return (
    <Section
      title="Recent refusals"
      end={
        <Link to="/accounts/$account/connections" params={{ account }} search={{ tab: 'events', type: 'refusal' }}>
          All refusals
        </Link>
      }
    >
      <EventsTable account={account} events={data} caption="Recent refusals" brief />
    </Section>
  );
}
