import { IconPlus } from '@tabler/icons-react';
import { useState } from 'react';
import type { Stream } from '../api/types';
import { GuardedLink } from '../frame/GuardedLink';
import { natsCommand } from '../lib/shell';
import type { ConsumersSearch } from '../consumers/search';
import { Command } from '../ui/Copy';
import { Empty } from '../ui/states';
import { ConsumerList } from '../consumers/ConsumerList';

export function ConsumersTab({ account, stream }: { account: string; stream: Stream }) {
  const [search, setSearch] = useState<ConsumersSearch>({});
  const create = (
    <GuardedLink needs="consumers:write" look="primary" to="/accounts/$account/streams/$stream/consumers/~new" params={{ account, stream: stream.name }}>
      <IconPlus size={15} stroke={1.8} aria-hidden="true" />
      Create consumer
    </GuardedLink>
  );
  return (
    <ConsumerList
      key={stream.name}
      account={account}
      stream={stream.name}
      search={search}
      onSearch={setSearch}
      action={create}
      empty={
        <Empty title="No consumer yet">
          <p className="ink2">A consumer remembers how far a group of clients has read. The stream keeps filling without one.</p>
          <Command>{natsCommand('consumer add', [stream.name, 'worker'], ['--pull --ack=explicit --defaults'])}</Command>
          {create}
        </Empty>
      }
    />
  );
}
