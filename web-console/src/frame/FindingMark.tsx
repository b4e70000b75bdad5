import { useHere } from './here';
import { StateMark } from '../ui/StateMark';
import { type Finding, useWarnings } from '../advisor/api';
import { SEVERITIES } from '../advisor/parts';

interface Props {
  about: (finding: Finding) => boolean;
  /** Shown while the row has no finding. */
  children?: React.ReactNode;
  /** Only the mark, for a row that has the words elsewhere. */
  bare?: boolean;
}

/** A row's worst finding, for lists whose rows carry no health. */
export function FindingMark({ about, bare, children }: Props) {
  const worst = useWarnings(useHere().account.id).data?.find(about);
  if (!worst) return children;
  const { state } = SEVERITIES[worst.severity];
  return bare ? (
    <StateMark state={state} />
  ) : (
    <StateMark state={state} className="wrap-words">
      {worst.title}
    </StateMark>
  );
}
