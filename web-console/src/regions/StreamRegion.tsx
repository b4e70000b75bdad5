import { useState } from 'react';
import { useStreams } from '../api/queries';
import type { Stream } from '../api/types';
import { useDenied } from '../frame/permissions';
import { keepsBucket } from '../lib/stream-words';
import { Button } from '../ui/Button';
import { Section } from '../ui/Page';
import { Note } from '../ui/states';
import { useOpenRegions } from './api';
import { MirrorDialog } from './MirrorDialog';
import { NameConflict } from './NameConflict';
import { StreamLinks } from './RegionOverview';

/** A stream's region, its mirrors in others, and its conflicts. An account in one region shows nothing. */
export function StreamRegion({ stream }: { stream: Stream }): React.ReactElement | null {
  const open = useOpenRegions(stream.account_id);
  if (open.length < 2 || !stream.region) return null;
  const account = stream.account_id;
  const conflicts = stream.conflicts ?? [];
  const namesakes = conflicts.filter(({ kind }) => kind === 'name').map(({ region }) => region);
  const overlaps = conflicts.filter((other) => other.kind === 'subjects' && other.stream !== stream.name);
  return (
    <>
      {namesakes.length ? <NameConflict stream={stream} regions={[stream.region, ...namesakes].sort()} /> : null}
      {overlaps.length ? (
        <Note tone="fault" title="A stream in another region has some of the same subjects.">
          Each takes what is published in its own region. Remove the shared subjects from this one or from:
          <StreamLinks account={account} names={overlaps.map((other) => other.stream)} />
        </Note>
      ) : null}
      {stream.superseded_by ? (
        <Note tone="held" title={`A promoted mirror in ${stream.superseded_by.region} has taken over its subjects.`}>
          This stream takes no new messages. It keeps its own, including those that the mirror had not copied. New ones
          go to:
          <StreamLinks account={account} names={[stream.superseded_by.stream]} />
        </Note>
      ) : null}
      <Mirrors stream={stream} others={open.filter((region) => region !== stream.region)} />
    </>
  );
}

function whyNoMirror(stream: Stream): string | null {
  if (stream.mirror) return 'It is a mirror itself.';
  if (keepsBucket(stream)) return 'Clients find a bucket by its name, so a mirror could not stand in for it.';
  return stream.retention === 'limits' ? null : 'A mirror does not learn of acknowledgements.';
}

function Mirrors({ stream, others }: { stream: Stream; others: readonly string[] }): React.ReactElement {
  const [asked, setAsked] = useState(false);
  const denied = useDenied('streams:write');
  const list = useStreams(stream.account_id).data;
  const mirrors = (list?.data ?? [])
    .filter(({ mirror, region }) => mirror?.name === stream.name && !mirror.external && region !== stream.region)
    .map(({ name }) => name);
  const complete = list && !list.missing_regions && !list.page.next;
  const button = (
    <Button blocked={denied ?? whyNoMirror(stream)} onClick={() => setAsked(true)}>
      Mirror to another region
    </Button>
  );
  return (
    <Section title="Region" end={button}>
      <dl className="pairs">
        <dt>Stored in</dt>
        <dd className="mono">{stream.region}</dd>
        <dt>Mirrors elsewhere</dt>
        <dd>
          {mirrors.length ? (
            <StreamLinks account={stream.account_id} names={mirrors} />
          ) : complete ? (
            'none'
          ) : (
            'not known'
          )}
        </dd>
      </dl>
      {asked ? <MirrorDialog origin={stream} regions={others} onClose={() => setAsked(false)} /> : null}
    </Section>
  );
}
