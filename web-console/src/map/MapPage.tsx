import { useMediaQuery } from '@mantine/hooks';
import { Link, useNavigate, useParams, useSearch } from '@tanstack/react-router';
import { useMemo } from 'react';
import { type RelationNode, type Relations, useRelations } from '../api/relations';
import { count, plural } from '../lib/format';
import { TextFilter } from '../streams/list-parts';
import { neighboursOf } from '../streams/relation-words';
import { Gaps, NeighbourList } from '../streams/Relations';
import { Ago } from '../ui/Ago';
import { ButtonLink } from '../ui/Button';
import { Listing } from '../ui/Listing';
import { PageHead } from '../ui/Page';
import { Empty } from '../ui/states';
import { Diagram } from './Diagram';
import './map.css';
import { MapCard } from './MapCard';
import { type Card, select } from './selection';

const MAP = '/accounts/$account/map';
const MAX_FOLDED = 200;

export function MapPage() {
  const { account } = useParams({ from: MAP });
  const query = useRelations(account);
  const sampled = query.data?.sampled_at;
  return (
    <>
      <PageHead
        tab="Map"
        title="Map"
        facts={
          <>
            <span>What feeds each stream and what uses it.</span>
            {sampled ? (
              <span>
                Consumers’ figures were sampled <Ago time={sampled} />.
              </span>
            ) : null}
          </>
        }
      />
      <Listing
        query={query}
        what="the map"
        isEmpty={({ nodes, incomplete }) => nodes.length + incomplete.length === 0}
        empty={
          <Empty title="No stream yet">
            <ButtonLink look="primary" to="/accounts/$account/streams/~new" params={{ account }}>
              Create stream
            </ButtonLink>
          </Empty>
        }
      >
        {(relations) => <AccountMap account={account} relations={relations} />}
      </Listing>
    </>
  );
}

function AccountMap({ account, relations }: { account: string; relations: Relations }) {
  const { q, focus } = useSearch({ from: MAP });
  const navigate = useNavigate();
  const narrow = useMediaQuery('(max-width: 700px)', false, { getInitialValueInEffect: false });
  const selection = useMemo(() => select(relations, { q, focus }), [relations, q, focus]);
  const { streams, cards, folded, unrelated } = selection;
  return (
    <>
      <div className="toolbar map-toolbar">
        <TextFilter
          label="Search the map"
          placeholder="Stream, consumer or connector"
          value={q ?? ''}
          onChange={(text) =>
            void navigate({ to: MAP, params: { account }, search: { q: text || undefined }, replace: true })
          }
        />
        <span className="small ink2 break" role="status">
          {focus
            ? `Focused on ${focus}`
            : folded.length
              ? `${streams.length} of ${count(streams.length + folded.length)} streams, problems first`
              : ''}
        </span>
        {focus || q ? (
          <ButtonLink to={MAP} params={{ account }}>
            Show whole account
          </ButtonLink>
        ) : null}
        {narrow ? null : (
          <ul className="map-legend to-end" aria-label="Legend">
            <li data-line="flows">Flowing</li>
            <li>Idle or not measured</li>
            <li data-line="dead">Dead letters</li>
          </ul>
        )}
      </div>
      {streams.length === 0 ? (
        <p className="map-frame ink2">
          {focus || q
            ? 'Nothing on the map has this name.'
            : 'No stream has a durable consumer, connector, device or mirror yet.'}
        </p>
      ) : narrow ? (
        cards
          .filter(({ node }) => streams.includes(node))
          .map((card) => <Stacked key={card.node.id} account={account} relations={relations} card={card} />)
      ) : (
        <Diagram account={account} selection={selection} />
      )}
      <Gaps relations={relations} />
      <Folded account={account} title={`${plural(folded.length, 'more stream')} with relations`} nodes={folded} />
      <Folded
        account={account}
        title={`${plural(unrelated.length, 'stream or bucket', 'streams and buckets')} without relations`}
        nodes={unrelated}
      />
    </>
  );
}

/** On a phone, each stream's messages run from top to bottom. */
function Stacked({ account, relations, card }: { account: string; relations: Relations; card: Card }) {
  const neighbours = neighboursOf(relations, card.node.stream ?? '');
  const list = (side: 'in' | 'out', label: string) => {
    const rows = neighbours.filter((row) => row.side === side);
    return rows.length ? (
      <div className="map-branch">
        <span className="label">{label}</span>
        <NeighbourList account={account} label={label} rows={rows} />
      </div>
    ) : null;
  };
  return (
    <div className="map-stacked" role="group" aria-label={card.node.name}>
      {list('in', 'Fed by')}
      <MapCard account={account} card={{ ...card, more: 0 }} />
      {list('out', 'Used by')}
    </div>
  );
}

function Folded({ account, title, nodes }: { account: string; title: string; nodes: RelationNode[] }) {
  return nodes.length ? (
    <details className="map-folded">
      <summary>{title}</summary>
      <ul>
        {nodes.slice(0, MAX_FOLDED).map(({ id, name, stream }) => (
          <li key={id}>
            <Link className="mono break" to={MAP} params={{ account }} search={{ focus: stream ?? name }}>
              {name}
            </Link>
          </li>
        ))}
      </ul>
      {nodes.length > MAX_FOLDED ? <p className="ink3">Search to find the others.</p> : null}
    </details>
  ) : null;
}
