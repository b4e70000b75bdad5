import { Table } from '@mantine/core';
import { useUnpin } from './api';
import type { Consumer } from '../api/types';
import { useDenied } from '../frame/permissions';
import { Ago } from '../ui/Ago';
import { Button } from '../ui/Button';
import { noteDone } from '../ui/done-notes';
import { ErrorLine } from '../ui/ErrorPanel';
import { Section } from '../ui/Page';

/** The client that gets all messages of each priority group. */
export function PinsSection({ consumer }: { consumer: Consumer }) {
  const unpin = useUnpin(consumer);
  const no = useDenied('consumers:write');
  return (
    <Section title="Pinned client" aside="after an unpin, the next client that pulls is pinned">
      <Table aria-label={`Priority groups of ${consumer.name}`}>
        <Table.Thead>
          <Table.Tr>
            <Table.Th>Group</Table.Th>
            <Table.Th>Pin</Table.Th>
            <Table.Th className="num from-desk">Pinned</Table.Th>
            <Table.Th>
              <span className="vh">Actions</span>
            </Table.Th>
          </Table.Tr>
        </Table.Thead>
        <Table.Tbody>
          {(consumer.priority_groups ?? []).map((group) => {
            const pin = consumer.priority_groups_state?.find((state) => state.group === group);
            const id = pin?.pinned_client_id;
            return (
              <Table.Tr key={group}>
                <Table.Td className="mono">{group}</Table.Td>
                <Table.Td className={id ? 'mono break' : 'ink3'}>{id || 'nobody'}</Table.Td>
                <Table.Td className="num ink3 from-desk">
                  {id && pin.pinned_at ? <Ago time={pin.pinned_at} /> : null}
                </Table.Td>
                <Table.Td className="num">
                  <Button
                    size="compact"
                    aria-label={`Unpin ${group}`}
                    blocked={no ?? (!id ? 'No client is pinned.' : unpin.isPending ? 'The call is under way.' : null)}
                    onClick={() => unpin.mutate(group, { onSuccess: () => noteDone(`Group ${group} unpinned.`) })}
                  >
                    Unpin
                  </Button>
                </Table.Td>
              </Table.Tr>
            );
          })}
        </Table.Tbody>
      </Table>
      {unpin.call.error ? <ErrorLine error={unpin.call.error} /> : null}
    </Section>
  );
}
