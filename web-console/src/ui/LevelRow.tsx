import type { ReactNode } from 'react';
import { LevelTube } from './LevelTube';
import { StateMark } from './StateMark';

interface Props {
  name: ReactNode;
  /** It may be above 100. */
  percent: number;
  /** Whether something stops or is exceeded at 100 percent. An allowance that only starts to cost stays quiet. */
  warns?: boolean;
  warnsFrom?: number;
  /** The part of `percent` that is only reserved. */
  reserved?: number;
  children: ReactNode;
}

/** A name, its share of a whole as a bar, and the figures below. */
export function LevelRow({ name, percent, warns = true, warnsFrom = 80, reserved = 0, children }: Props) {
  const tone = !warns || percent < warnsFrom ? 'water' : percent < 100 ? 'watch' : 'fault';
  return (
    <div>
      <div className="line">
        <span className="break">{name}</span>
        <span className={tone === 'water' ? 'to-end ink2 small nowrap' : `to-end state ${tone}`}>
          {tone === 'water' ? null : <StateMark state={tone} hidden="Near or at its limit:" />}
          {percent > 0 && percent < 1 ? 'under 1' : percent >= 1000 ? 'over 999' : Math.floor(percent)}%
        </span>
      </div>
      <LevelTube percent={Math.min(100, percent)} reserved={reserved} tone={tone} />
      <div className="tiny ink3" style={{ marginTop: 4 }}>
        {children}
      </div>
    </div>
  );
}
