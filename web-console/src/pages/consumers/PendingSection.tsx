import { Table } from '@mantine/core';
import { Link } from '@tanstack/react-router';
import { usePendingMessages } from '../../api/consumers';
import type { Consumer, PendingMessage } from '../../api/types';
import { count } from '../../lib/format';
import { Ago } from '../../ui/Ago';
import { Listing } from '../../ui/Listing';
import { MoreRows } from '../../ui/MoreRows';
import { Section } from '../../ui/Page';
import { StateMark } from '../../ui/StateMark';
import { SubjectChip } from '../../ui/SubjectChip';

const WAITS_FOR: Record<string, string> = {
  in_flight: 'its ack',
  awaiting_redelivery: 'its next delivery',
  awaiting_delivery: 'a worker',
  awaiting_dead_letter: 'the dead-letter stream',
  awaiting_key: 'its key',
};

export function PendingSection({ consumer }: { consumer: Consumer }) {
  const pending = usePendingMessages(consumer);
  return (
    <Section title="Pending messages" aside="oldest first">
      <Listing
        query={pending}
        what="pending messages"
        columns={['Sequence', 'Subject', 'Deliveries']}
        rows={2}
        empty={<p className="ink2">No message waits for an acknowledgement.</p>}
      >
        {(rows) => (
          <>
            <Table aria-label={`Pending messages of ${consumer.name}`}>
              <Table.Thead>
                <Table.Tr>
                  <Table.Th>Sequence</Table.Th>
                  <Table.Th>Subject</Table.Th>
                  <Table.Th className="num">Deliveries</Table.Th>
                  <Table.Th className="from-desk">Waits for</Table.Th>
                  <Table.Th className="num from-desk">Delivered</Table.Th>
                </Table.Tr>
              </Table.Thead>
              <Table.Tbody>
                {rows.map((message, i) => (
                  <Row key={i} consumer={consumer} message={message} />
                ))}
              </Table.Tbody>
            </Table>
            {pending.hasNextPage ? <MoreRows pages={pending} /> : null}
          </>
        )}
      </Listing>
    </Section>
  );
}

function Row({ consumer, message }: { consumer: Consumer; message: PendingMessage }) {
  const most = consumer.max_deliver ?? -1;
  const tries = `${count(message.deliveries)}${most > 0 ? ` of ${count(most)}` : ''}`;
  return (
    <Table.Tr>
      <Table.Td className="nowrap">
        <Link
          className="mono"
          to="/accounts/$account/streams/$stream"
          params={{ account: consumer.account_id, stream: consumer.stream_name }}
          search={{ message: message.stream_seq }}
        >
          {count(message.stream_seq)}
        </Link>
      </Table.Td>
      <Table.Td>{message.subject ? <SubjectChip subject={message.subject} short /> : null}</Table.Td>
      <Table.Td className="num">
        {message.deliveries > 1 ? <StateMark state="watch">{tries}</StateMark> : tries}
      </Table.Td>
      <Table.Td className="ink2 from-desk">{WAITS_FOR[message.state] ?? message.state}</Table.Td>
      <Table.Td className="num ink3 from-desk">
        {message.delivered_at ? <Ago time={message.delivered_at} /> : 'not yet'}
      </Table.Td>
    </Table.Tr>
  );
}
