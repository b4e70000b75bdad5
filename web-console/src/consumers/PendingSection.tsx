import { Link } from '@tanstack/react-router';
import { usePendingMessages } from './api';
import type { Consumer, PendingMessage } from '../api/types';
import { count } from '../lib/format';
import { Ago } from '../ui/Ago';
import { type Column, DataTable } from '../ui/DataTable';
import { Listing } from '../ui/Listing';
import { MoreRows } from '../ui/MoreRows';
import { Section } from '../ui/Page';
import { StateMark } from '../ui/StateMark';
import { SubjectChip } from '../ui/SubjectChip';

const WAITS_FOR: Record<string, string> = {
  in_flight: 'its ack',
  awaiting_redelivery: 'its next delivery',
  awaiting_delivery: 'a worker',
  awaiting_dead_letter: 'the dead-letter stream',
  awaiting_key: 'its key',
};

export function PendingSection({ consumer }: { consumer: Consumer }) {
  const pending = usePendingMessages(consumer);
  // The count and the list are two reads, and a quick worker acknowledges between them.
  const empty =
    consumer.num_ack_pending > 0
      ? 'The pending messages changed while this list was read.'
      : 'No message waits for an acknowledgement.';
  return (
    <Section title="Pending messages" aside={pending.data?.length ? 'oldest first' : null}>
      <Listing
        query={pending}
        what="pending messages"
        columns={['Sequence', 'Subject', 'Deliveries']}
        rows={2}
        empty={<p className="ink2">{empty}</p>}
      >
        {(rows) => (
          <>
            <DataTable
              caption={`Pending messages of ${consumer.name}`}
              columns={columnsOf(consumer)}
              rows={rows}
              rowId={(message) => `${message.stream_seq}-${message.consumer_seq}`}
            />
            {pending.hasNextPage ? <MoreRows pages={pending} /> : null}
          </>
        )}
      </Listing>
    </Section>
  );
}

function columnsOf(consumer: Consumer): Column<PendingMessage>[] {
  const most = consumer.max_deliver ?? -1;
  const tries = (message: PendingMessage) => `${count(message.deliveries)}${most > 0 ? ` of ${count(most)}` : ''}`;
  const params = { account: consumer.account_id, stream: consumer.stream_name };
  return [
    {
      id: 'sequence',
      header: 'Sequence',
      className: 'nowrap',
      cell: (message) => (
        <Link
          className="mono"
          to="/accounts/$account/streams/$stream"
          params={params}
          search={{ message: message.stream_seq }}
        >
          {count(message.stream_seq)}
        </Link>
      ),
    },
    {
      id: 'subject',
      header: 'Subject',
      cell: (message) => (message.subject ? <SubjectChip subject={message.subject} short /> : null),
    },
    {
      id: 'deliveries',
      header: 'Deliveries',
      className: 'num',
      cell: (message) =>
        message.deliveries > 1 ? <StateMark state="watch">{tries(message)}</StateMark> : tries(message),
    },
    {
      id: 'state',
      header: 'Waits for',
      className: 'from-desk',
      cellClassName: 'ink2',
      cell: (message) => WAITS_FOR[message.state] ?? message.state,
    },
    {
      id: 'delivered',
      header: 'Delivered',
      className: 'num from-desk',
      cellClassName: 'ink3',
      cell: (message) => (message.delivered_at ? <Ago time={message.delivered_at} /> : 'not yet'),
    },
  ];
}
