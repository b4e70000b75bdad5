import { Table } from '@mantine/core';
import { Link } from '@tanstack/react-router';
import { useState } from 'react';
import type { DeadLetterConsumer } from '../api/types';
import { consumerId, redriveWords } from './dead-letters';
import { big, count } from '../lib/format';
import { Button } from '../ui/Button';
import { StateMark } from '../ui/StateMark';
import { SubjectChip } from '../ui/SubjectChip';

const FIRST_SHOWN = 6;

const inTrouble = (row: DeadLetterConsumer) =>
  row.dead_letter_stream === null || Boolean(row.status?.dead_letters?.error);

/** Trouble first, then those with the most dead letters. */
export function ConsumersTable({ account, rows }: { account: string; rows: readonly DeadLetterConsumer[] }) {
  const [all, setAll] = useState(false);
  const sorted = [...rows].sort(
    (a, b) => Number(inTrouble(b)) - Number(inTrouble(a)) || Number(big(b.messages) - big(a.messages)),
  );
  return (
    <>
      <Table aria-label="Consumers that keep dead letters">
        <Table.Thead>
          <Table.Tr>
            <Table.Th>Consumer</Table.Th>
            <Table.Th className="from-wide">Subject</Table.Th>
            <Table.Th className="from-desk">Kept in</Table.Th>
            <Table.Th>State</Table.Th>
            <Table.Th className="from-desk">Last redrive</Table.Th>
            <Table.Th className="num">Stored</Table.Th>
          </Table.Tr>
        </Table.Thead>
        <Table.Tbody>
          {(all ? sorted : sorted.slice(0, FIRST_SHOWN)).map((row) => (
            <Row key={consumerId(row)} account={account} row={row} />
          ))}
        </Table.Tbody>
      </Table>
      {rows.length > FIRST_SHOWN && !all ? (
        <div className="table-foot">
          <Button onClick={() => setAll(true)}>Show all {count(rows.length)}</Button>
        </div>
      ) : null}
    </>
  );
}

function Row({ account, row }: { account: string; row: DeadLetterConsumer }) {
  const { stream, consumer, dead_letter_stream: target, messages } = row;
  return (
    <Table.Tr>
      <Table.Td>
        <Link
          className="resource"
          to="/accounts/$account/streams/$stream/consumers/$consumer"
          params={{ account, stream, consumer }}
        >
          {stream} / {consumer}
        </Link>
      </Table.Td>
      <Table.Td className="from-wide">
        <SubjectChip subject={row.subject} short />
      </Table.Td>
      <Table.Td className="from-desk">
        {target ? (
          <Link className="resource" to="/accounts/$account/streams/$stream" params={{ account, stream: target }}>
            {target}
          </Link>
        ) : null}
      </Table.Td>
      <Table.Td>
        <TargetState row={row} />
      </Table.Td>
      <Table.Td className="ink2 from-desk">{row.status?.redrive ? redriveWords(row.status.redrive) : null}</Table.Td>
      <Table.Td className={messages && messages !== '0' ? 'num bold' : 'num ink3'}>
        {messages && messages !== '0' ? (
          <Link
            to="/accounts/$account/dead-letters"
            params={{ account }}
            search={{ stream, consumer }}
            aria-label={`${count(messages)} stored for ${consumer}`}
          >
            {count(messages)}
          </Link>
        ) : (
          (messages ?? '–')
        )}
      </Table.Td>
    </Table.Tr>
  );
}

function TargetState({ row }: { row: DeadLetterConsumer }) {
  const { waiting = 0, error = null } = row.status?.dead_letters ?? {};
  const missing = row.dead_letter_stream === null;
  if (!inTrouble(row)) {
    return row.status ? <StateMark state="steady">Works</StateMark> : <StateMark state="stale">No answer</StateMark>;
  }
  return (
    <div className="two-lines">
      <StateMark state={waiting ? 'fault' : 'watch'}>{waiting ? `${count(waiting)} waiting` : 'Not stored'}</StateMark>
      <span className="tiny ink3 break">
        {missing ? 'No stream takes its subject. Open the consumer to make one.' : error}
      </span>
    </div>
  );
}
