import { useState } from 'react';
import { asApiError } from '../api/error';
import { big, bytes, plural } from '../lib/format';
import { buttonClass } from '../ui/Button';
import { SelectField } from '../ui/FormFields';
import { StateMark } from '../ui/StateMark';
import { dataUrl, useDataSummary } from './account-data';

const MAX_LEFT_OUT_SHOWN = 5;

/** What an account's export would hold, and the link that downloads it. */
export function ExportOffer({ account, primary }: { account: string; primary?: boolean }) {
  const { data, error } = useDataSummary(account);
  if (error) return <p className="small error-line">It cannot be exported now. {asApiError(error).message}</p>;
  if (!data) return <p className="small ink2">Looking at what it holds.</p>;
  const more = data.left_out.length - MAX_LEFT_OUT_SHOWN;
  return (
    <div className="stack">
      <div className="line wrap">
        <p className="grow small" style={{ minWidth: 200 }}>
          {data.streams === 0
            ? 'It has no stream or bucket to export.'
            : `${plural(data.streams, 'stream or bucket', 'streams and buckets')} with ${plural(big(data.messages), 'message')} (${bytes(data.bytes)}) and ${plural(data.consumers, 'consumer')}.`}
        </p>
        {data.streams > 0 ? (
          <a className={buttonClass({ look: primary ? 'primary' : 'plain' })} href={dataUrl(account)} download>
            Download export
          </a>
        ) : null}
      </div>
      {data.warning ? <p className="small bold">{data.warning}</p> : null}
      {data.left_out.slice(0, MAX_LEFT_OUT_SHOWN).map(({ name, reason }) => (
        <p key={name} className="small ink2 break">
          Without <span className="mono">{name}</span>: {reason}
        </p>
      ))}
      {more > 0 ? <p className="small ink2">The file’s export.json lists {more} more that are left out.</p> : null}
    </div>
  );
}

/** Offers the export of each account that is about to be deleted. */
export function ExportFirst({ accounts }: { accounts: readonly { value: string; label: string }[] }) {
  const [chosen, setChosen] = useState<string>();
  const account = chosen ?? accounts[0]?.value;
  if (!account) return null;
  return (
    <section className="stack" aria-label="Take the data along">
      <StateMark state="watch" className="small bold">
        Export the data first, and wait for the download to end
      </StateMark>
      {accounts.length > 1 ? (
        <SelectField label="Account to export" value={account} onChange={setChosen} options={accounts} mono />
      ) : null}
      <ExportOffer account={account} />
    </section>
  );
}
