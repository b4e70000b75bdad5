import { useState } from 'react';
import { useOperations } from '../api/resources';
import type { Stream } from '../api/types';
import { useDenied } from '../frame/permissions';
import { plural } from '../lib/format';
import { keepsBucket } from '../lib/stream-words';
import { Button } from '../ui/Button';
import { FormDialog } from '../ui/FormDialog';
import { Note } from '../ui/states';
import { useRepublish } from './api';
import { StreamLinks } from './RegionOverview';

/** Why this person may not publish side streams again, or null. */
export function useRepublishDenied(): string | null {
  const reasons = [useDenied('messages:write'), useDenied('messages:read'), useDenied('streams:write')];
  return reasons.find(Boolean) ?? null;
}

/** The side streams that failing back has left beside a live stream. */
export function Uncopied({ stream, all }: { stream: Stream; all: readonly Stream[] }): React.ReactElement | null {
  const names = stream.superseded_by ? [] : [...(stream.former_names ?? []), stream.name];
  const sides = all.filter(({ name }) => names.includes(/^UNCOPIED_(.+)_\d{14}$/.exec(name)?.[1] ?? ''));
  return sides.length && !stream.mirror ? <SideStreams stream={stream} sides={sides} /> : null;
}

function SideStreams({ stream, sides }: { stream: Stream; sides: readonly Stream[] }): React.ReactElement {
  const [asked, setAsked] = useState(false);
  const denied = useRepublishDenied();
  const republish = useRepublish(stream);
  const latest = useOperations(stream.account_id).data?.find(
    ({ kind, target }) => kind === 'stream.republish_uncopied' && target.endsWith(`/${stream.name}`),
  );
  const running = latest?.state === 'waiting' ? 'They are being published.' : null;
  const total = sides.reduce((sum, side) => sum + Number(side.state.messages), 0);
  const messages = plural(total, 'message');
  const close = (): void => setAsked(false);
  const publish = (
    <Button blocked={denied ?? running} onClick={() => setAsked(true)}>
      Publish again
    </Button>
  );
  return (
    <>
      <Note tone="watch" title={`Failing back has kept ${messages} aside.`} actions={publish}>
        {running} {latest?.steps[0]?.error}
        <StreamLinks account={stream.account_id} names={sides.map(({ name }) => name)} />
      </Note>
      {asked ? (
        <FormDialog
          opened
          onClose={close}
          title="Publish again"
          act="Publish"
          call={republish.call}
          onSubmit={() => republish.mutate(undefined, { onSuccess: close })}
        >
          <p>
            {keepsBucket(stream)
              ? `${stream.name} gets the keys or objects that it has not changed since the promotion.`
              : `This publishes ${messages} to ${stream.name}.`}{' '}
            Each side stream is deleted once it is empty.
          </p>
        </FormDialog>
      ) : null}
    </>
  );
}
