import { useElementSize } from '@mantine/hooks';
import { useMemo, useState } from 'react';
import type { RelationEdge } from '../api/relations';
import { lagWords } from '../lib/lag';
import { isStream } from '../streams/relation-words';
import { layOut, type Place } from './layout';
import { cardHeight, MapCard } from './MapCard';
import type { Selection } from './selection';

const MIN_CARD = 160;
const MAX_CARD = 216;
const MIN_GAP = 72;
const MAX_GAP = 170;
const ARROW = 7;

const clamp = (value: number, least: number, most: number) => Math.max(least, Math.min(most, value));

interface PipeProps {
  edge: RelationEdge;
  places: Place[];
  card: number;
  pitch: number;
  dim: boolean;
}

/** Its width follows the rate on a log scale, and it moves only while messages do. */
function Pipe({ edge, places, card, pitch, dim }: PipeProps) {
  const [first, ...rest] = places;
  const last = rest.at(-1);
  if (!first || !last) return null;
  const way = Math.sign(last.column - first.column);
  // An edge that runs backwards lies below its opposite.
  const y = (place: Place) => place.y + (way < 0 ? 16 : 0);
  const entry = ({ column }: Place) => column * pitch + (way > 0 ? 0 : card);
  const exit = (place: Place) => entry(place) + way * card;
  const curves = rest.map((to, i) => {
    const from = places[i] ?? first;
    const middle = (exit(from) + entry(to)) / 2 - way * ARROW;
    return `H${exit(from)}C${middle} ${y(from)} ${middle} ${y(to)} ${entry(to) - way * ARROW} ${y(to)}`;
  });
  const path = `M${exit(first)} ${y(first)}${curves.join('')}`;
  const width = edge.rate ? Math.min(10, 4 + 1.5 * Math.log10(1 + edge.rate)) : 1.5;
  const copies = edge.kind === 'mirror' || edge.kind === 'source' || edge.kind === 'republish';
  return (
    <g className="map-pipe" data-kind={edge.kind} data-flows={edge.rate ? '' : undefined} data-dim={dim || undefined}>
      <path d={path} strokeWidth={width} />
      {edge.rate ? <path className="map-flow" d={path} /> : null}
      <path className="map-arrow" d={`M${entry(last)} ${y(last)}l${-way * ARROW} -5v10z`} />
      {copies ? (
        <text x={entry(last) - (way * (pitch - card)) / 2} y={(y(places.at(-2) ?? first) + y(last)) / 2 - 7}>
          {Number(edge.lag_messages) ? lagWords(edge) : edge.kind}
        </text>
      ) : null}
    </g>
  );
}

export function Diagram({ account, selection: { cards, edges } }: { account: string; selection: Selection }) {
  const { ref, width } = useElementSize();
  const [active, setActive] = useState<string | null>(null);
  const { places, routes, columns, height } = useMemo(
    () =>
      layOut(
        cards.map((one) => ({ id: one.node.id, height: cardHeight(one) })),
        edges,
      ),
    [cards, edges],
  );
  const card = clamp((width + MIN_GAP) / columns - MIN_GAP, MIN_CARD, MAX_CARD);
  const pitch = card + clamp((width - columns * card) / Math.max(1, columns - 1), MIN_GAP, MAX_GAP);
  const touches = (id: string) => (edge: RelationEdge) => edge.from === id || edge.to === id;
  return (
    <div className="map-frame">
      <div ref={ref} />
      <div className="map-canvas" style={{ width: (columns - 1) * pitch + card, height }}>
        <svg aria-hidden="true">
          {routes.map(({ link, places: route }) => (
            <Pipe
              key={`${link.from} ${link.kind} ${link.to}`}
              edge={link}
              places={route}
              card={card}
              pitch={pitch}
              dim={active !== null && places.has(active) && !touches(active)(link)}
            />
          ))}
        </svg>
        <ul aria-label="Map">
          {cards.map((one) => {
            const { id } = one.node;
            const { column = 0, y = 0 } = places.get(id) ?? {};
            const own = edges.filter(touches(id));
            const feeds = cards.filter(({ node }) => node.id !== id && own.some(({ to }) => to === node.id));
            return (
              <li
                key={id}
                style={{ left: column * pitch, top: y - cardHeight(one) / 2, width: card, height: cardHeight(one) }}
                onMouseEnter={() => setActive(id)}
                onMouseLeave={() => setActive(null)}
                onFocus={() => setActive(id)}
                onBlur={() => setActive(null)}
              >
                <MapCard
                  account={account}
                  card={one}
                  flow={isStream(one.node) ? undefined : own.find(({ kind }) => kind !== 'dead_letters')}
                />
                {feeds.length ? (
                  <span className="vh">Feeds {feeds.map(({ node }) => node.name).join(', ')}.</span>
                ) : null}
              </li>
            );
          })}
        </ul>
      </div>
    </div>
  );
}
