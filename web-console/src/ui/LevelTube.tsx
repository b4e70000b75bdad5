interface Props {
  /** 0 to 100; null is unknown and draws an empty tube. */
  percent: number | null;
  /** The part of `percent` that is drawn paler. */
  reserved?: number;
  tone?: 'water' | 'watch' | 'fault' | 'held';
  thin?: boolean;
  /** The finding in words, for the tooltip; the figure itself stands beside the tube. */
  title?: string;
}

export function LevelTube({ percent, reserved = 0, tone = 'water', thin, title }: Props) {
  return (
    <span className={`tube ${tone}${thin ? ' thin' : ''}`} title={title} aria-hidden="true">
      {reserved > 0 ? <i style={{ width: `${percent ?? 0}%`, opacity: 0.4 }} /> : null}
      <i style={{ width: `${(percent ?? 0) - reserved}%` }} />
    </span>
  );
}
