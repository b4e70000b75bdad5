import { Link, useNavigate, useParams, useSearch } from '@tanstack/react-router';
import { useEffect } from 'react';
import { useDeadLetterConsumers } from './api';
import { useQueryClient } from '@tanstack/react-query';
import type { DeadLetterFilter } from './dead-letters';
import { Listing } from '../ui/Listing';
import { PageHead, Section } from '../ui/Page';
import { ConsumersTable } from './ConsumersTable';
import { Letters } from './Letters';
import { RedriveNote } from './RedriveNote';

export function DeadLettersPage() {
  const { account } = useParams({ from: '/accounts/$account/dead-letters' });
  const { stream, consumer, reason } = useSearch({ from: '/accounts/$account/dead-letters' });
  // The router passes on what it does not know, and the API would refuse that.
  const filter = { ...(stream && consumer ? { stream, consumer } : {}), ...(reason ? { reason } : {}) };
  const navigate = useNavigate();
  const client = useQueryClient();
  const query = useDeadLetterConsumers(account);
  const consumers = query.data?.data ?? [];
  const onFilter = (search: DeadLetterFilter) =>
    void navigate({
      to: '/accounts/$account/dead-letters',
      params: { account },
      search,
      replace: true,
      resetScroll: false,
    });

  // The counts are read more often during a redrive, and the list has to agree with them.
  const counts = consumers.map((row) => row.messages).join();
  useEffect(() => {
    void client.invalidateQueries({ queryKey: ['dead-letters'] }, { cancelRefetch: false });
  }, [client, counts]);

  return (
    <>
      <PageHead
        tab="Dead letters"
        title="Dead letters"
        facts={
          <span>
            Messages that ran out of deliveries or that a worker terminated. Fix the cause, then redrive them.
          </span>
        }
      />
      {consumers.map((row) => (
        <RedriveNote
          key={`${row.stream}.${row.consumer}`}
          account={account}
          stream={row.stream}
          consumer={row.consumer}
          redrive={row.status?.redrive}
        />
      ))}
      <Section first title="Consumers" aside={query.data?.page.next ? `the first ${consumers.length}` : null}>
        <Listing
          query={query}
          what="consumers with dead letters"
          columns={['Consumer', 'State']}
          rows={2}
          isEmpty={(page) => page.data.length === 0}
          empty={
            <p className="ink2">
              No consumer keeps dead letters. Open one of a{' '}
              <Link to="/accounts/$account/streams" params={{ account }}>
                stream
              </Link>
              , press Edit and turn on “Keep dead letters”.
            </p>
          }
        >
          {(page) => <ConsumersTable account={account} rows={page.data} />}
        </Listing>
      </Section>
      <Section title="Messages" aside="newest first">
        <Letters
          key={JSON.stringify(filter)}
          account={account}
          filter={filter}
          consumers={consumers}
          onFilter={onFilter}
        />
      </Section>
    </>
  );
}
