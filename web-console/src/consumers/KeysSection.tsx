import { Table } from '@mantine/core';
import type { Consumer } from '../api/types';
import { count } from '../lib/format';
import { Section } from '../ui/Page';

/** The keys with most waiting messages. Nothing shows while no key has a backlog. */
export function KeysSection({ consumer }: { consumer: Consumer }) {
  const keys = consumer.status?.keys ?? [];
  if (keys.length === 0) return null;
  return (
    <Section title="Busiest keys" aside="keys take turns">
      <Table aria-label={`Busiest keys of ${consumer.name}`}>
        <Table.Thead>
          <Table.Tr>
            <Table.Th>Key</Table.Th>
            <Table.Th className="num">Waiting</Table.Th>
            <Table.Th className="num">Running</Table.Th>
            <Table.Th className="num">Retrying</Table.Th>
          </Table.Tr>
        </Table.Thead>
        <Table.Tbody>
          {keys.map(({ key, waiting, running, retrying }, place) => (
            <Table.Tr key={place}>
              <Table.Td className={key ? 'mono break' : 'ink3'}>
                <bdi>{key || 'subjects without this token'}</bdi>
              </Table.Td>
              <Table.Td className="num">{count(waiting)}</Table.Td>
              <Table.Td className="num">{count(running)}</Table.Td>
              <Table.Td className="num">{count(retrying)}</Table.Td>
            </Table.Tr>
          ))}
        </Table.Tbody>
      </Table>
    </Section>
  );
}
