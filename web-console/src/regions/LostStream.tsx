import { useStreams } from '../api/queries';
import { ButtonLink } from '../ui/Button';

interface Props {
  account: string;
  name: string;
  error: { status: number };
  /** What to show when no failover or lost region explains the error. */
  children: React.ReactNode;
}

/** The page of a stream that cannot be read. It leads to the stream that has replaced it, or to its mirrors. */
export function LostStream({ account, name, error, children }: Props): React.ReactNode {
  const list = useStreams(account).data;
  const streams = list?.data ?? [];
  if (streams.some((stream) => stream.name === name)) return children;
  const live = streams.find((stream) => !stream.superseded_by && stream.former_names?.includes(name));
  const away = error.status >= 500 ? list?.missing_regions?.join(' and ') : undefined;
  if (!live && !away) return children;
  const mirrors = streams.filter(({ mirror }) => mirror?.name === name && !mirror.external);
  const remedy = mirrors.length ? 'To go on now, promote its mirror.' : 'It has no mirror in a reachable region.';
  return (
    <div className="placard">
      <h1 className="h2">
        <span className="mono break">{name}</span> {live ? `has failed over to ${live.region}` : 'cannot be reached'}
      </h1>
      <p className="ink2">
        {live
          ? `Clients that use this name reach ${live.name}.`
          : `It returns with its messages when region ${away} does. ${remedy}`}
      </p>
      {(live ? [live] : mirrors).map(({ name: stream, region }) => (
        <ButtonLink key={stream} look="primary" to="/accounts/$account/streams/$stream" params={{ account, stream }}>
          Open {stream} in {region}
        </ButtonLink>
      ))}
    </div>
  );
}
