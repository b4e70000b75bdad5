import { useConnections } from './api';
import { count, plural } from '../lib/format';
import { ClientList } from './ClientList';
import { MissingNodes } from './parts';

const SHOWN = 5;

type Props = { accountId: string } & ({ userId: string } | { issuanceId: string });

/** Who would be disconnected by revoking a user or one credential. */
export function ConnectedWith(props: Props) {
  const filter = 'userId' in props ? { 'filter[user]': props.userId } : { 'filter[issuance]': props.issuanceId };
  const { data, total = 0, missing, error } = useConnections(props.accountId, { ...filter, 'page[size]': SHOWN });
  if (!data) {
    return <p className="small ink2">{error ? 'Who is connected could not be read.' : 'Reading who is connected.'}</p>;
  }
  return (
    <div className="stack">
      <p className="bold" role="status">
        {total === 0 ? 'Nobody is connected with it now.' : `${plural(total, 'connection')} will be closed.`}
      </p>
      {total > 0 ? <ClientList account={props.accountId} caption="Connected now" rows={data} /> : null}
      {total > data.length ? <p className="small ink3">And {count(total - data.length)} more.</p> : null}
      <MissingNodes missing={missing} />
    </div>
  );
}
