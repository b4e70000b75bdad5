import { Link, useParams } from '@tanstack/react-router';
import { ReadableName } from '../frame/ReadableName';
import type { Connection } from './api';

/** A link to an MQTT device of the account that is open. */
export function DeviceLink({
  id,
  className = 'mono',
  children,
}: {
  id: string;
  className?: string;
  children: React.ReactNode;
}) {
  const { account } = useParams({ from: '/accounts/$account' });
  return (
    <Link className={className} to="/accounts/$account/mqtt/devices/$device" params={{ account, device: id }}>
      {children}
    </Link>
  );
}

/** The name of a connection's user, linked if that is a device. */
export function UserName({ credential, login }: Pick<Connection, 'credential' | 'login'>) {
  const { is_device: isDevice, user_id: id, user_name: name } = credential;
  const { account } = useParams({ from: '/accounts/$account' });
  // A name that the tenant signed may imitate a connector's.
  if (login !== 'credential') return <span className="mono">{name || 'unnamed'}</span>;
  return isDevice && id ? (
    <DeviceLink id={id}>{name}</DeviceLink>
  ) : (
    <span className="mono">
      <ReadableName account={account} name={name} />
    </span>
  );
}
