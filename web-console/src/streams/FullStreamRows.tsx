import { useHasBilling, useStorageEstimate } from '../billing/api';
import { decimalText } from '../billing/model/meters';
import { bytes, plural } from '../lib/format';
import { money } from '../lib/money';
import { useDebounced } from '../lib/use-debounced';

interface Props {
  org: string;
  /** The stream's own limit and the account's; negative is none. */
  maxBytes: number;
  accountLimit: number;
  replicas: number;
  storage: string;
}

export function Row({ label, value, note }: { label: string; value: string; note?: string | false }) {
  return (
    <tr>
      <td className="ink2">{label}</td>
      <td className="num wrap-words">
        <span className="two-lines" style={{ justifyItems: 'end' }}>
          {value}
          {note ? <span className="tiny ink3">{note}</span> : null}
        </span>
      </td>
    </tr>
  );
}

function Cost({ org, full, ownLimit }: { org: string; full: number; ownLimit: boolean }) {
  const settled = useDebounced(full, 500) === full;
  const { data, error } = useStorageEstimate(org, settled ? full : null);
  const label = ownLimit ? 'A month when full' : "A month at the account's limit";
  if (!data) return <Row label={label} value="–" note={error ? 'billing gave no estimate' : false} />;
  if (!data.priced) return <Row label={label} value="no charge on your plan" />;
  const allowance = `${money(data.amount, data.currency)} if nothing else uses the ${decimalText(data.included_gb_months, 3)} GB-month included`;
  return (
    <Row
      label={label}
      value={money(data.amount_without_allowance, data.currency)}
      note={data.amount !== data.amount_without_allowance && allowance}
    />
  );
}

/** Rows of a stream form's impact table: what the stream reserves, and what its storage costs once it is full. */
export function FullStreamRows({ org, maxBytes, accountLimit, replicas, storage }: Props) {
  const hasBilling = useHasBilling(org);
  const ownLimit = maxBytes > 0;
  const reserved = ownLimit ? BigInt(maxBytes) * BigInt(replicas) : 0n;
  const full = ownLimit ? Number(reserved) : accountLimit;
  return (
    <>
      <Row
        label={`Reserves of the account's ${storage === 'file' ? 'storage' : 'memory'}`}
        value={ownLimit ? bytes(reserved) : 'nothing'}
        note={ownLimit && replicas > 1 && `${bytes(maxBytes)} × ${plural(replicas, 'replica')}`}
      />
      {hasBilling && full > 0 && Number.isSafeInteger(full) ? <Cost org={org} full={full} ownLimit={ownLimit} /> : null}
    </>
  );
}
