import { useState } from 'react';
import type { Account, Stream } from '../api/types';
import { useHasBilling, useStorageEstimate } from '../billing/api';
import { bytes, bytesOf, plural } from '../lib/format';
import { money } from '../lib/money';
import { useDebounced } from '../lib/use-debounced';
import { type ArchiveSplit, archiveSplit } from './archive-split';
import { Row } from './FullStreamRows';
import type { StreamForm } from './stream-form';

/** The amount whose saving is shown for a stream of unknown size. */
const EXAMPLE_BYTES = 100e9;

function Saving({ org, split, replicas }: { org: string; split: ArchiveSplit | null; replicas: number }) {
  const { local, archived } = split ?? { local: 0, archived: EXAMPLE_BYTES };
  const whole = (local + archived) * replicas;
  const typed = `${local} ${archived} ${replicas}`;
  const ask = useDebounced(typed, 500) === typed && Number.isSafeInteger(whole);
  const without = useStorageEstimate(org, ask ? whole : null);
  const { data, error } = useStorageEstimate(org, ask ? local * replicas : null, archived);
  const label = split ? `A month ${split.basis}` : `A month for ${bytes(EXAMPLE_BYTES)} archived`;
  if (!data?.archive || !without.data)
    return <Row label={label} value="–" note={error || without.error ? 'billing gave no estimate' : false} />;
  if (!data.priced && !data.archive.priced) return <Row label={label} value="no charge on your plan" />;
  const cost = data.amount_without_allowance + data.archive.amount_without_allowance;
  const before = without.data.amount_without_allowance;
  return (
    <>
      <Row label={label} value={money(cost, data.currency)} note="before your plan's allowances" />
      <Row
        label="Archiving saves"
        value={before > cost ? `about ${money(before - cost, data.currency)}` : 'nothing'}
        note={`of ${money(before, data.currency)} on disk alone`}
      />
    </>
  );
}

/** Rows of the impact table for a stream that archives: where its bytes will be, and what that saves. */
export function ArchiveRows({
  account,
  form,
  state,
}: {
  account: Account;
  form: StreamForm;
  state: Stream['state'] | undefined;
}) {
  const hasBilling = useHasBilling(account.organization_id);
  const [now] = useState(Date.now);
  const split = archiveSplit(form, state, now);
  const replicas = Number(form.replicas);
  const limit = account.limits.archive_bytes ?? 0;
  const used = account.usage?.archive_bytes ?? 0;
  if (limit === 0)
    return <Row label="Account archive" value="none" note="raise it under Settings, on a plan that has an archive" />;
  const room = limit < 0 ? Infinity : limit - used + (state?.archived_bytes ?? 0);
  return (
    <>
      {account.usage ? (
        <Row label="Account archive now" value={limit < 0 ? `${bytes(used)}, no limit` : bytesOf(used, limit)} />
      ) : null}
      {split ? (
        <>
          <Row
            label={`On disk ${split.basis}`}
            value={`about ${bytes(split.local * replicas)}`}
            note={`of ${bytes((split.local + split.archived) * replicas)} with ${plural(replicas, 'replica')}, plus the archive's index`}
          />
          <Row
            label={`Archived ${split.basis}`}
            value={split.archived ? `about ${bytes(split.archived)}` : 'nothing'}
            note={split.archived > room && "more than the account's archive has room for"}
          />
        </>
      ) : null}
      {hasBilling ? <Saving org={account.organization_id} split={split} replicas={replicas} /> : null}
    </>
  );
}
