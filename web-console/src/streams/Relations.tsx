import { Link } from '@tanstack/react-router';
import { useState } from 'react';
import { type RelationEdge, type Relations, useRelations } from '../api/relations';
import type { Stream } from '../api/types';
import { count } from '../lib/format';
import { Button } from '../ui/Button';
import { Listing } from '../ui/Listing';
import { StateMark } from '../ui/StateMark';
import { flowWords, gapWords, kindWords, type Neighbour, neighboursOf } from './relation-words';
import { RelationLink } from './RelationLink';
import './relations.css';

const FIRST_SHOWN = 8;

export function NeighbourList({ account, label, rows }: { account: string; label: string; rows: Neighbour[] }) {
  const [all, setAll] = useState(false);
  return (
    <ul className="neighbours" aria-label={label}>
      {(all ? rows : rows.slice(0, FIRST_SHOWN)).map(({ node, edge, role }) => (
        <li key={`${edge.from} ${edge.kind} ${edge.to}`}>
          <div>
            <RelationLink account={account} node={node} />
            <div className="tiny ink3">
              {role}
              {edge.subjects.length ? (
                <>
                  , <span className="mono">{edge.subjects.join(', ')}</span>
                </>
              ) : null}
            </div>
          </div>
          <div>
            {node.health && node.health.state !== 'steady' ? (
              <StateMark state={node.health.state} className="wrap-words">
                {node.health.message}
              </StateMark>
            ) : null}
            <div className="tiny ink2">{flowWords(edge)}</div>
          </div>
        </li>
      ))}
      {rows.length > FIRST_SHOWN ? (
        <li>
          <Button size="compact" onClick={() => setAll(!all)}>
            {all ? 'Show fewer' : `Show all ${count(rows.length)}`}
          </Button>
        </li>
      ) : null}
    </ul>
  );
}

export function Gaps({ relations }: { relations: Relations }) {
  const words = gapWords(relations);
  return words ? <p className="small ink3">{words}</p> : null;
}

export function RelationsTab({ stream }: { stream: Stream }) {
  const { account_id: account, name } = stream;
  const parts = [
    ['in', 'Fed by', stream.subjects.length ? 'Clients that publish on its subjects.' : 'No source or connector.'],
    ['out', 'Used by', 'No durable consumer, connector or mirror.'],
  ] as const;
  return (
    <Listing query={useRelations(account, { stream: name })} what="the relations">
      {(relations) => (
        <>
          <div className="relations">
            {parts.map(([side, title, none]) => {
              const rows = neighboursOf(relations, name).filter((row) => row.side === side);
              return (
                <section key={side}>
                  <h2>{title}</h2>
                  {rows.length ? (
                    <NeighbourList account={account} label={title} rows={rows} />
                  ) : (
                    <p className="small ink3">{none}</p>
                  )}
                </section>
              );
            })}
          </div>
          <Gaps relations={relations} />
          <Link className="small" to="/accounts/$account/map" params={{ account }} search={{ focus: name }}>
            Show on the map
          </Link>
        </>
      )}
    </Listing>
  );
}

interface DependentsProps {
  account: string;
  stream: string;
  title: string;
  /** A stream to leave out, such as the mirror that is being promoted. */
  except?: string;
  omit?: readonly RelationEdge['kind'][];
}

/** For dialogs: what needs a stream, apart from its own consumers. */
export function Dependents({ account, stream, title, except, omit = [] }: DependentsProps) {
  const depends = ({ node, edge: { kind }, side }: Neighbour) =>
    !(side === 'in' ? ['mirror', 'source'] : ['consumer', 'dead_letters']).includes(kind) &&
    !omit.includes(kind) &&
    node.stream !== except;
  const query = useRelations(account, { stream });
  if (!query.data) {
    return (
      <p className="small ink3">
        {query.error ? 'What depends on it could not be read.' : 'Reading what depends on it'}
      </p>
    );
  }
  const rows = neighboursOf(query.data, stream).filter(depends);
  return (
    <>
      {rows.length ? (
        <div>
          <p className="small bold">{title}</p>
          <NeighbourList account={account} label={title} rows={rows} />
        </div>
      ) : null}
      <Gaps relations={query.data} />
    </>
  );
}

/** The streams that store what a device may publish. */
export function DeviceStreams({ account, device }: { account: string; device: string }) {
  return (
    <Listing query={useRelations(account, { device })} what="the streams" rows={1}>
      {(relations) => {
        const rows = relations.edges.flatMap((edge): Neighbour[] => {
          const node = relations.nodes.find(({ id }) => id === edge.to);
          return node ? [{ node, edge, role: kindWords(node), side: 'out' }] : [];
        });
        return (
          <>
            {rows.length ? (
              <NeighbourList account={account} label="Streams" rows={rows} />
            ) : (
              <p className="small ink2">No stream stores its topics.</p>
            )}
            <Gaps relations={relations} />
          </>
        );
      }}
    </Listing>
  );
}
