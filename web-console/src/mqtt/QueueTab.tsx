import { useState } from 'react';
import { useDenied } from '../frame/permissions';
import { bytes, bytesOf, count, plural } from '../lib/format';
import { problemOf, valueOf } from '../lib/typed/reading';
import { readSize, sizeField } from '../lib/typed/size';
import { Button } from '../ui/Button';
import { type Column, DataTable } from '../ui/DataTable';
import { noteDone } from '../ui/done-notes';
import { Choice } from '../ui/Field';
import { FormDialog } from '../ui/FormDialog';
import { Listing } from '../ui/Listing';
import { Section } from '../ui/Page';
import { Note } from '../ui/states';
import { CopyTerraform } from '../ui/Terraform';
import { SizeField } from '../ui/TypedFields';
import { type Status, useChangeQueue, useStatus } from './api';
import { Refusals } from './Refusals';

const DISCARD = [
  { value: 'old', label: 'Trim the largest backlog' },
  { value: 'new', label: 'Refuse new ones' },
] as const;

const COLUMNS: Column<Status['dropped'][number]>[] = [
  { id: 'cause', header: 'Cause', cellClassName: 'mqtt-text', cell: (row) => row.description },
  { id: 'reason', header: 'Code', className: 'from-desk', cellClassName: 'mono', cell: (row) => row.reason },
  { id: 'count', header: 'Messages', className: 'num', cell: (row) => count(row.count) },
];

const chosenSize = (status: Status) => (status.queue_size_is_default ? null : status.queue_max_bytes);

export function QueueTab({ account }: { account: string }) {
  const query = useStatus(account);
  const denied = useDenied('streams:write');
  const [editing, setEditing] = useState<Status | null>(null);
  return (
    <Listing query={query} what="the queue">
      {(status) => {
        const { dropped } = status;
        const actions = (
          <span className="line">
            <CopyTerraform
              kind="mqtt_settings"
              object={{ ...status, account_id: account, queue_max_bytes: chosenSize(status) }}
              what="the MQTT queue"
              size="compact"
            />
            <Button size="compact" blocked={denied} onClick={() => setEditing(status)}>
              Edit queue
            </Button>
          </span>
        );
        return (
          <>
            <Section
              first
              title="Queue"
              aside="QoS 1 and 2 messages that sessions have not acknowledged yet"
              end={actions}
            >
              <dl className="pairs">
                <dt>Queued</dt>
                <dd>
                  {plural(status.queued_messages, 'message')}, {bytesOf(status.queued_bytes, status.queue_max_bytes)}
                </dd>
                <dt>Maximum size</dt>
                <dd>{status.queue_size_is_default ? 'Follows the account’s storage' : 'Fixed'}</dd>
                <dt>When full</dt>
                <dd>{DISCARD.find(({ value }) => value === status.queue_discard)?.label}</dd>
              </dl>
            </Section>
            <Section title="Dropped and refused messages">
              {dropped.length ? (
                <DataTable
                  caption="Dropped and refused messages"
                  columns={COLUMNS}
                  rows={dropped}
                  rowId={(row) => row.reason}
                />
              ) : (
                <p className="ink2">None counted.</p>
              )}
            </Section>
            <Refusals account={account} />
            {editing ? <QueueDialog account={account} status={editing} onClose={() => setEditing(null)} /> : null}
          </>
        );
      }}
    </Listing>
  );
}

function QueueDialog({ account, status, onClose }: { account: string; status: Status; onClose: () => void }) {
  const [size, setSize] = useState(() => sizeField(chosenSize(status) ?? -1, 'MiB'));
  const [discard, setDiscard] = useState(status.queue_discard);
  const change = useChangeQueue(account, status.etag);
  const reading = readSize(size.text, size.unit);
  const limit = valueOf(reading) ?? status.queue_max_bytes;
  const drops = discard === 'old' && limit < status.queued_bytes;
  const mayDrop = discard === 'old' && reading.state === 'empty' && !status.queue_size_is_default;
  const saved = () => {
    noteDone('Queue saved.');
    onClose();
  };
  return (
    <FormDialog
      opened
      onClose={onClose}
      title="Edit queue"
      lead="All sessions share it. Only what it holds counts towards the account’s storage. Without a size it gets half of that storage, up to 256 MiB."
      act={drops ? 'Save and drop messages' : 'Save queue'}
      danger={drops}
      blocked={problemOf(reading) ?? null}
      call={change.call}
      onSubmit={() =>
        change.mutate({ queue_max_bytes: valueOf(reading), queue_discard: discard }, { onSuccess: saved })
      }
    >
      <SizeField
        label="Maximum size"
        placeholder="Default"
        value={size.text}
        unit={size.unit}
        onChange={(text) => setSize((old) => ({ ...old, text }))}
        onUnit={(unit) => setSize((old) => ({ ...old, unit }))}
        error={problemOf(reading) ?? change.call.error?.fieldReasons.queue_max_bytes}
      />
      <Choice label="When full" value={discard} options={DISCARD} onChange={setDiscard} />
      <p className="small ink2">
        {discard === 'old'
          ? 'Publishers go on, and the session that holds most loses its oldest messages.'
          : 'Queued messages stay, but one offline device can fill the queue and stop publishers.'}
      </p>
      {mayDrop ? (
        <p className="small ink2">If the default size is smaller than what is queued, saving drops messages.</p>
      ) : null}
      {drops ? (
        <Note tone="watch" title={`The queue holds ${bytes(status.queued_bytes)}`}>
          Saving trims the largest backlogs until the rest fits, which has no undo.
        </Note>
      ) : null}
    </FormDialog>
  );
}
