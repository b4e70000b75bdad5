import {
  IconArrowsExchange,
  IconArrowsSplit2,
  IconBox,
  IconBraces,
  IconCamera,
  IconCpu,
  IconFocusCentered,
  IconStack2,
  IconWorld,
} from '@tabler/icons-react';
import { Link } from '@tanstack/react-router';
import type { RelationEdge, RelationNode } from '../api/relations';
import { count, rate } from '../lib/format';
import { flowWords, isStream, kindWords } from '../streams/relation-words';
import { RelationLink } from '../streams/RelationLink';
import { StateMark } from '../ui/StateMark';
import type { Card } from './selection';

const ICONS = {
  stream: IconStack2,
  kv_bucket: IconBox,
  object_bucket: IconBox,
  external_stream: IconWorld,
  consumer: IconArrowsSplit2,
  connector: IconArrowsExchange,
  device: IconCpu,
  device_group: IconCpu,
  schema: IconBraces,
  snapshot_schedule: IconCamera,
};

const MAX_SETTINGS = 3;
const TEXT_LINE = 18;
const LINK_LINE = 24;

const troubleOf = ({ health }: RelationNode) => (health?.state === 'steady' ? null : health);
const leftOut = ({ more, settings }: Card) => more + Math.max(0, settings.length - MAX_SETTINGS);

/** The layout needs it before the card is drawn. The lines' heights are those of map.css. */
export function cardHeight(card: Card): number {
  const links = 1 + Math.min(MAX_SETTINGS, card.settings.length) + Math.sign(leftOut(card));
  const texts = 1 + (troubleOf(card.node) ? 1 : 0) + (card.node.kind === 'connector' ? 1 : 0);
  return links * LINK_LINE + texts * TEXT_LINE + (isStream(card.node) ? 20 : 10);
}

function Name({ account, node, children }: { account: string; node: RelationNode; children?: React.ReactNode }) {
  const Icon = ICONS[node.kind];
  return (
    <div className="map-name">
      <Icon size={15} stroke={1.6} role="img" aria-label={kindWords(node)} />
      <RelationLink account={account} node={node} />
      {children}
    </div>
  );
}

/** `flow` is the edge between a consumer or connector and its stream. */
export function MapCard({ account, card, flow }: { account: string; card: Card; flow?: RelationEdge }) {
  const { node, settings } = card;
  const trouble = troubleOf(node);
  const stream = isStream(node) ? node.stream : null;
  const figures = flow ? flowWords(flow) : node.rate === null ? '' : `${rate(node.rate)} in`;
  return (
    <div className="map-card" data-stream={stream ? '' : undefined} data-state={trouble?.state}>
      <Name account={account} node={node}>
        {stream ? (
          <Link
            className="map-focus"
            to="/accounts/$account/map"
            params={{ account }}
            search={{ focus: stream }}
            aria-label={`Focus on ${node.name}`}
            title="Focus"
          >
            <IconFocusCentered size={16} stroke={1.6} aria-hidden="true" />
          </Link>
        ) : null}
      </Name>
      {node.kind === 'connector' && figures ? <p>{kindWords(node)}</p> : null}
      <p title={figures}>{figures || kindWords(node)}</p>
      {trouble ? (
        <p title={trouble.message}>
          <StateMark state={trouble.state}>
            <span>{trouble.message}</span>
          </StateMark>
        </p>
      ) : null}
      {settings.slice(0, MAX_SETTINGS).map((setting) => (
        <Name key={setting.id} account={account} node={setting} />
      ))}
      {stream && leftOut(card) ? (
        <div className="map-name">
          <Link to="/accounts/$account/streams/$stream" params={{ account, stream }} search={{ tab: 'relations' }}>
            {count(leftOut(card))} more related
          </Link>
        </div>
      ) : null}
    </div>
  );
}
