import { type EventQuery, useConnectionEvents } from './api';
import { Button } from '../ui/Button';
import { SelectField } from '../ui/FormFields';
import { Listing } from '../ui/Listing';
import { MoreRows } from '../ui/MoreRows';
import { Empty } from '../ui/states';
import { EventsTable } from './EventsTable';
import { AddressField, MissingNodes, useAddress, UserField } from './parts';
import { EVENT_TYPES } from './words';

const TYPES = [
  { value: '', label: 'Everything' },
  { value: 'refusal', label: 'All refusals' },
  ...Object.entries(EVENT_TYPES).map(([value, { word }]) => ({ value, label: word })),
];
const KEPT = 'Each node keeps the last 100 of each type for 24 hours, until it restarts.';

export function EventsTab() {
  const { account, search, change, show } = useAddress();
  const type = TYPES.find(({ value }) => value === search.type)?.value ?? '';
  const filters: EventQuery = {
    ...(type ? { 'filter[type]': type as NonNullable<EventQuery['filter[type]']> } : {}),
    ...(search.q ? { 'filter[text]': search.q } : {}),
    ...(search.user ? { 'filter[user]': search.user } : {}),
  };
  const filtered = Object.keys(filters).length > 0;
  const pages = useConnectionEvents(account, filters);
  const empty = (
    <Empty title={filtered ? 'No disconnect or refusal matches' : 'No disconnects or refusals'} drawing={false}>
      <p className="ink2">{KEPT}</p>
      {filtered ? <Button onClick={() => show({ tab: 'events' })}>Clear filters</Button> : null}
    </Empty>
  );
  return (
    <>
      <div className="toolbar with-fields">
        <AddressField
          label="Search"
          placeholder="Reason, name, address"
          value={search.q}
          onChange={(q) => change({ q })}
        />
        <UserField none="All users" />
        <SelectField label="Type" value={type} onChange={(next) => change({ type: next })} options={TYPES} />
      </div>
      <MissingNodes missing={pages.missing} />
      <Listing query={pages} what="disconnects and refusals" columns={['What happened', 'User']} empty={empty}>
        {(events) => (
          <>
            <EventsTable account={account} events={events} caption="Disconnects and refusals" />
            <MoreRows pages={pages}>
              <span className="to-end">{KEPT}</span>
            </MoreRows>
          </>
        )}
      </Listing>
    </>
  );
}
