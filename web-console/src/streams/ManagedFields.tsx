import { Table } from '@mantine/core';
import { api } from '../api/client';
import type { Consumer, KvBucket, ObjectBucket, Stream } from '../api/types';
import { useWrite } from '../api/use-write';
import { useDenied } from '../frame/permissions';
import { configValue } from '../lib/config-words';
import { Button } from '../ui/Button';
import { noteDone } from '../ui/done-notes';
import { ErrorLine } from '../ui/ErrorPanel';
import { Section } from '../ui/Page';

const KINDS = {
  stream: { noun: 'stream', needs: 'streams:write', changes: ['stream', 'streams'] },
  consumer: { noun: 'consumer', needs: 'consumers:write', changes: ['consumer', 'consumers'] },
  kv: { noun: 'bucket', needs: 'kv:write', changes: ['kv-bucket', 'kv', 'stream'] },
  object: { noun: 'bucket', needs: 'objects:write', changes: ['object-bucket', 'objects', 'stream'] },
} as const;

interface Props {
  account: string;
  stream: string;
  kind: keyof typeof KINDS;
  config: Stream | Consumer | KvBucket | ObjectBucket;
}

function useRelease({ account, stream, kind, config }: Props) {
  return useWrite({
    changes: [...KINDS[kind].changes],
    send: async (field: string) => {
      const path = { account, stream, consumer: config.name, bucket: config.name };
      const patch = {
        params: { path, header: { 'If-Match': config.etag } },
        body: { managed_fields: (config.managed_fields ?? []).filter((other) => other !== field) },
        headers: { 'Content-Type': 'application/merge-patch+json' },
      };
      if (kind === 'stream') await api.PATCH('/v1/accounts/{account}/streams/{stream}', patch);
      else if (kind === 'kv') await api.PATCH('/v1/accounts/{account}/kv/{bucket}', patch);
      else if (kind === 'object') await api.PATCH('/v1/accounts/{account}/objects/{bucket}', patch);
      else await api.PATCH('/v1/accounts/{account}/streams/{stream}/consumers/{consumer}', patch);
    },
  });
}

/** The fields of a stream, consumer or bucket that an application's declaration does not change. */
export function ManagedFields(props: Props) {
  const { kind, config } = props;
  const release = useRelease(props);
  const blocked = useDenied(KINDS[kind].needs) ?? (release.isPending ? 'The change is being saved.' : null);
  if (!config.managed_fields?.length) return null;
  return (
    <Section title="Managed fields">
      <p className="small ink2">
        These keep their values when an application declares the {KINDS[kind].noun} again. Release a field to let
        applications set it.
      </p>
      <Table aria-label={`Managed fields of ${config.name}`}>
        <Table.Tbody>
          {config.managed_fields.map((field) => (
            <Table.Tr key={field}>
              <Table.Td className="mono">{field}</Table.Td>
              <Table.Td className="break">{configValue(field, (config as Record<string, unknown>)[field])}</Table.Td>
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
