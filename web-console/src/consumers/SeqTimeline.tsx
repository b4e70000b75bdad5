import { count } from '../lib/format';
import type { Timeline } from './timeline';

interface Props {
  line: Timeline;
  pending: string;
  ackPending: number;
  redelivered: number;
  /** The limit of unacknowledged messages: negative for none, null for a consumer without acks. */
  most: number | null;
  endNote: string;
}

const LEFT = 1;
const WIDE = 1157;
const MOST_TICKS = 60;

function textAnchor(x: number): 'start' | 'middle' | 'end' {
  return x < 60 ? 'start' : x > 1100 ? 'end' : 'middle';
}

/** One pipe from the first kept message to the stream's end, by sequence. */
export function SeqTimeline({ line, pending, ackPending, redelivered, most, endNote }: Props) {
  const floor = LEFT + line.ackFloorAt * WIDE;
  const delivered = LEFT + line.deliveredAt * WIDE;
  const end = LEFT + WIDE;
  const ticks = Math.min(ackPending, MOST_TICKS, Math.max(0, Math.floor((delivered - floor) / 6)));
  const label = `Sequence timeline. Acknowledged up to ${count(line.ackFloor)}, delivered up to ${count(line.delivered)}. Stream end ${count(line.lastSeq)}.`;
  const near = delivered - floor < 120;
  return (
    <div className="timeline">
      <p className="ink2" style={{ marginBottom: 10 }}>
        {most === null ? null : (
          <>
            <b>{count(ackPending)}</b> unacknowledged ({redelivered > 0 ? `${count(redelivered)} redelivered, ` : ''}{most > 0 ? `limit ${count(most)}` : 'no limit'}),{' '}
          </>
        )}
        <b>{count(pending)}</b> not yet delivered
      </p>
      <div className="timeline-wide">
        <svg viewBox="0 46 1160 112" width="100%" role="img" aria-label={label}>
          <rect x={LEFT} y="62" width={Math.max(0, floor - LEFT)} height="34" fill="var(--water-level)" />
          <rect x={floor} y="62" width={Math.max(0, delivered - floor)} height="34" fill="var(--watch-tint)" />
          <rect x={delivered} y="62" width={Math.max(0, end - delivered)} height="34" fill="var(--well)" />
          <path d="M0 62H1158M0 96H1158" stroke="var(--wall)" strokeWidth="2.5" />
          <path d="M1158 54v50" stroke="var(--ink)" strokeWidth="2.5" />
          {Array.from({ length: ticks }, (_, i) => (
            <path
              key={i}
              d={`M${floor + 6 + (i * (delivered - floor - 8)) / Math.max(1, ticks)} 68v22`}
              stroke={i < redelivered ? 'var(--fault)' : 'var(--watch)'}
              strokeWidth="2"
            />
          ))}
          {line.broken ? (
            <>
              <path d="M200 56l8 46M208 56l8 46" stroke="var(--sheet)" strokeWidth="4" />
              <path d="M197 56l8 46M211 56l8 46" stroke="var(--wall)" strokeWidth="1.5" />
            </>
          ) : null}
          <path d={`M${floor} 50v52`} stroke="var(--ink)" strokeWidth="2" />
          <path d={`M${floor} 104l-7 10h14z`} fill="var(--ink)" />
          {near ? null : (
            <>
              <path d={`M${delivered} 50v52`} stroke="var(--ink)" strokeWidth="2" />
              <path d={`M${delivered} 104l-7 10h14z`} fill="var(--ink)" />
            </>
          )}
          {floor > 150 ? (
            <>
              <text x="0" y="132" className="strong">
                First message
              </text>
              <text x="0" y="149" className="mono-text">
                {count(line.firstSeq)}
              </text>
            </>
          ) : null}
          <g textAnchor={textAnchor(floor)}>
            <text x={floor} y="132" className="strong">
              {near ? 'Ack floor, last delivered' : 'Ack floor'}
            </text>
            <text x={floor} y="149" className="mono-text">
              {count(line.ackFloor)}
              {near && line.delivered !== line.ackFloor ? `, ${count(line.delivered)}` : ''}
            </text>
          </g>
          {near || delivered > 1010 ? null : (
            <g textAnchor={textAnchor(delivered)}>
              <text x={delivered} y="132" className="strong">
                Last delivered
              </text>
              <text x={delivered} y="149" className="mono-text">
                {count(line.delivered)}
              </text>
            </g>
          )}
          {floor < 940 ? (
            <g textAnchor="end">
              <text x="1160" y="132" className="strong">
                Stream end{endNote}
              </text>
              <text x="1160" y="149" className="mono-text">
                {count(line.lastSeq)}
              </text>
            </g>
          ) : null}
        </svg>
      </div>
      <div className="timeline-narrow">
        <div className="timeline-bar" aria-hidden="true">
          <span className="done" style={{ flex: Math.max(0.001, line.ackFloorAt) }} />
          <span className="out" style={{ flex: Math.max(0.001, line.deliveredAt - line.ackFloorAt) }} />
          <span className="left" style={{ flex: Math.max(0.001, 1 - line.deliveredAt) }} />
        </div>
        <dl className="pairs" style={{ marginTop: 10 }}>
          <dt>Ack floor</dt>
          <dd className="mono">{count(line.ackFloor)}</dd>
          <dt>Last delivered</dt>
          <dd className="mono">{count(line.delivered)}</dd>
          <dt>Stream end</dt>
          <dd>
            <span className="mono">{count(line.lastSeq)}</span>
            {endNote}
          </dd>
        </dl>
      </div>
    </div>
  );
}
