import { IconPlus } from '@tabler/icons-react';
import { useNavigate } from '@tanstack/react-router';
import { useState } from 'react';
import { asApiError } from '../api/error';
import { useStreams } from '../api/queries';
import { GuardedLink } from '../frame/GuardedLink';
import { useDenied } from '../frame/permissions';
import { keepsBucket } from '../lib/stream-words';
import { Button } from '../ui/Button';
import { Dialog } from '../ui/Dialog';
import { ErrorLine } from '../ui/ErrorPanel';
import { SelectField } from '../ui/FormFields';
import { Loading } from '../ui/states';

function StreamDialog({ account, onClose }: { account: string; onClose: () => void }) {
  const navigate = useNavigate();
  const streams = useStreams(account);
  const [chosen, setChosen] = useState<string>();
  const names = (streams.data?.data ?? [])
    .filter((one) => !keepsBucket(one) && !one.superseded_by)
    .map(({ name }) => name);
  const stream = chosen ?? names[0];
  const content = () => {
    if (streams.isPending) return <Loading what="streams" rows={1} />;
    if (!streams.data) return <ErrorLine error={asApiError(streams.error)} />;
    if (stream === undefined) return <p>This account has no stream yet.</p>;
    return (
      <SelectField
        label="Stream"
        mono
        value={stream}
        onChange={setChosen}
        options={names.map((name) => ({ value: name, label: name }))}
      />
    );
  };
  const next =
    stream === undefined ? (
      <GuardedLink needs="streams:write" look="primary" to="/accounts/$account/streams/~new" params={{ account }}>
        Create stream
      </GuardedLink>
    ) : (
      <Button
        look="primary"
        onClick={() =>
          void navigate({ to: '/accounts/$account/streams/$stream/consumers/~new', params: { account, stream } })
        }
      >
        Continue
      </Button>
    );
  return (
    <Dialog
      opened
      onClose={onClose}
      title="Create consumer"
      lead="A consumer reads one stream."
      foot={streams.data ? next : null}
    >
      {content()}
    </Dialog>
  );
}

/** Asks for the stream, then leads to the form. */
export function CreateConsumer({ account }: { account: string }) {
  const [opened, setOpened] = useState(false);
  const denied = useDenied('consumers:write');
  return (
    <>
      <Button look="primary" blocked={denied} onClick={() => setOpened(true)}>
        <IconPlus size={15} stroke={1.8} aria-hidden="true" />
        Create consumer
      </Button>
      {opened ? <StreamDialog account={account} onClose={() => setOpened(false)} /> : null}
    </>
  );
}
