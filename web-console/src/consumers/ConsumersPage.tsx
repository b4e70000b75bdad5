import { useNavigate, useParams, useSearch } from '@tanstack/react-router';
import { GuardedLink } from '../frame/GuardedLink';
import { PageHead } from '../ui/Page';
import { Empty } from '../ui/states';
import { ConsumerList } from './ConsumerList';
import { CreateConsumer } from './CreateConsumer';

export function ConsumersPage() {
  const { account } = useParams({ from: '/accounts/$account/consumers' });
  const search = useSearch({ from: '/accounts/$account/consumers' });
  const navigate = useNavigate();
  return (
    <>
      <PageHead
        tab="Consumers"
        title="Consumers"
        facts={<span>Lag counts the messages not yet acknowledged. Time lag is the age of the oldest.</span>}
        actions={
          <>
            <GuardedLink needs="streams:write" to="/accounts/$account/consumers/~job-queue" params={{ account }}>
              Create job queue
            </GuardedLink>
            <CreateConsumer account={account} />
          </>
        }
      />
      <ConsumerList
        key={account}
        account={account}
        search={search}
        onSearch={(next) =>
          void navigate({ to: '/accounts/$account/consumers', params: { account }, search: next, replace: true })
        }
        empty={
          <Empty title="No consumer yet">
            <p className="ink2">A consumer remembers how far a group of clients has read a stream.</p>
          </Empty>
        }
      />
    </>
  );
}
