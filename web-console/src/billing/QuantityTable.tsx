import { METERS, type Meter } from './model/meters';
import { count } from '../lib/format';
import { StateMark } from '../ui/StateMark';

export interface QuantityRow {
  when: string;
  who?: string | null;
  quantity: bigint;
  estimated: boolean;
}

interface Props {
  caption: string;
  meter: Meter;
  rows: readonly QuantityRow[];
}

/** Metered quantities over time, rounded and exact. */
export function QuantityTable({ caption, meter, rows }: Props) {
  const { rounded, unit } = METERS[meter];
  const named = rows.some((row) => row.who);
  return (
    <div className="quantities" role="region" aria-label={caption} tabIndex={0}>
      <table>
        <thead>
          <tr>
            <th>Start, UTC</th>
            {named ? <th className="from-desk">Account</th> : null}
            <th className="num from-desk">Quantity</th>
            <th className="num">In {unit}</th>
          </tr>
        </thead>
        <tbody>
          {rows.map((row, i) => (
            <tr key={i}>
              <td>
                <span className="line wrap">
                  {row.when}
                  {row.estimated ? <StateMark state="stale">estimated</StateMark> : null}
                </span>
                {row.who ? <div className="only-phone tiny ink3 mono break">{row.who}</div> : null}
              </td>
              {named ? <td className="mono from-desk">{row.who}</td> : null}
              <td className="num from-desk">{rounded(row.quantity)}</td>
              <td className="num ink2">{count(row.quantity)}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
