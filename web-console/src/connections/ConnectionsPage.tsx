import { useConnections } from './api';
import { plural } from '../lib/format';
import type { ConnectionsSearch } from './search';
import { PageHead } from '../ui/Page';
import { PageTabs } from '../ui/Tabs';
import { AccessTab } from './AccessTab';
import { ConnectedTab } from './ConnectedTab';
import { ConnectionDialog } from './ConnectionDialog';
import { EventsTab } from './EventsTab';
import { useAddress } from './parts';

const TABS = { Connected: undefined, 'Disconnects and refusals': 'events', 'Check a permission': 'check' };

export function ConnectionsPage() {
  const { account, search, show } = useAddress();
  const { total } = useConnections(account, {});
  return (
    <>
      <PageHead
        tab="Connections"
        title="Connections"
        facts={
          total === undefined ? null : <span>{plural(total, 'connection')} on all nodes, leaf nodes included</span>
        }
      />
      <PageTabs
        label="Connections"
        tabs={TABS}
        chosen={search.tab}
        onChoose={(tab) =>
          show({ ...(tab ? { tab } : {}), ...(search.user ? { user: search.user } : {}) } as ConnectionsSearch)
        }
      >
        {() => (search.tab === 'events' ? <EventsTab /> : search.tab === 'check' ? <AccessTab /> : <ConnectedTab />)}
      </PageTabs>
      {search.connection ? <ConnectionDialog key={search.connection} id={search.connection} /> : null}
    </>
  );
}
