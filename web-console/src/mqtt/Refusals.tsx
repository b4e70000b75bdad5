import { useConnectionEvents } from '../connections/api';
import { EventsTable } from '../connections/EventsTable';
import { MissingNodes } from '../connections/parts';
import { Listing } from '../ui/Listing';
import { MoreRows } from '../ui/MoreRows';
import { Section } from '../ui/Page';

/** The recent refusals of one device, or of all MQTT clients. */
export function Refusals({ account, device }: { account: string; device?: string }) {
  const events = useConnectionEvents(account, {
    'filter[type]': 'refusal',
    'page[size]': 10,
    ...(device ? { 'filter[user]': device } : { 'filter[kind]': 'mqtt' }),
  });
  return (
    <Section title="Recent refusals" aside="Up to 24 hours. A stream’s refusals at QoS 0 are not listed.">
      <MissingNodes missing={events.missing} />
      <Listing
        query={events}
        what="refusals"
        columns={['What happened']}
        rows={1}
        empty={<p className="ink2">None.</p>}
      >
        {(rows) => (
          <>
            <EventsTable account={account} events={rows} caption="Recent refusals" />
            <MoreRows pages={events} />
          </>
        )}
      </Listing>
    </Section>
  );
}
