import { Table } from '@mantine/core';
import { api } from '../api/client';
import type { Consumer, Stream } from '../api/types';
import { useWrite } from '../api/use-write';
import { useDenied } from '../frame/permissions';
import { configValue } from '../lib/config-words';
import { Button } from '../ui/Button';
import { noteDone } from '../ui/done-notes';
import { ErrorLine } from '../ui/ErrorPanel';
import { Section } from '../ui/Page';

interface Props {
  account: string;
  stream: string;
  consumer?: string;
  config: Stream | Consumer;
}

function useRelease({ account, stream, consumer, config }: Props) {
  return useWrite({
    changes: consumer ? ['consumer', 'consumers'] : ['stream', 'streams'],
    send: async (field: string) => {
      const header = { 'If-Match': config.etag };
      const patch = {
        body: { managed_fields: (config.managed_fields ?? []).filter((other) => other !== field) },
        headers: { 'Content-Type': 'application/merge-patch+json' },
      };
      await (consumer
        ? api.PATCH('/v1/accounts/{account}/streams/{stream}/consumers/{consumer}', {
            params: { path: { account, stream, consumer }, header },
            ...patch,
          })
        : api.PATCH('/v1/accounts/{account}/streams/{stream}', {
            params: { path: { account, stream }, header },
            ...patch,
          }));
    },
  });
}

/** The fields of a stream or consumer that an application's declaration does not change. */
export function ManagedFields(props: Props) {
  const { consumer, config } = props;
  const release = useRelease(props);
  const blocked =
    useDenied(consumer ? 'consumers:write' : 'streams:write') ??
    (release.isPending ? 'The change is being saved.' : null);
  if (!config.managed_fields?.length) return null;
  return (
    <Section title="Managed fields">
      <p className="small ink2">
        These keep their values when an application declares the {consumer ? 'consumer' : 'stream'} again. Release a
        field to let applications set it.
      </p>
      <Table aria-label={`Managed fields of ${config.name}`}>
        <Table.Tbody>
          {config.managed_fields.map((field) => (
            <Table.Tr key={field}>
              <Table.Td className="mono">{field}</Table.Td>
              <Table.Td className="break">{configValue(field, config[field])}</Table.Td>
              <Table.Td className="num">
                <Button
                  size="compact"
                  aria-label={`Release ${field}`}
                  blocked={blocked}
                  onClick={() => release.mutate(field, { onSuccess: () => noteDone(`Field ${field} released.`) })}
                >
                  Release
                </Button>
              </Table.Td>
            </Table.Tr>
          ))}
        </Table.Tbody>
      </Table>
      {release.call.error ? <ErrorLine error={release.call.error} /> : null}
    </Section>
  );
}
