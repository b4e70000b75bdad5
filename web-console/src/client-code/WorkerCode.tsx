import { Link } from '@tanstack/react-router';
import { asApiError } from '../api/error';
import { useConnectInfo } from '../api/queries';
import type { Consumer } from '../api/types';
import { ErrorLine } from '../ui/ErrorPanel';
import { Loading } from '../ui/states';
import { useClientUsers } from './client-users';
import { ClientCode } from './ClientCode';
import { working } from './tasks';

/** A worker for one consumer, as the account's newest user. */
export function WorkerCode({ account, consumer }: { account: string; consumer: Consumer }) {
  const info = useConnectInfo(account);
  const [user] = useClientUsers(account);
  if (info.isPending) return <Loading what="the address of your account" rows={3} />;
  if (!info.data) return <ErrorLine error={asApiError(info.error)} />;
  return (
    <ClientCode url={info.data.client_urls[0] ?? ''} user={user?.name} offer={working(consumer)}>
      <p className="small ink2">
        It takes real messages and acknowledges them. If you have no credentials file,{' '}
        <Link to="/accounts/$account/credentials" params={{ account }} search={{ create: true }}>
          create a credential
        </Link>
        .
      </p>
    </ClientCode>
  );
}
