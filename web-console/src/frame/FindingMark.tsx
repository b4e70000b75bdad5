import { useHere } from './here';
import { StateMark } from '../ui/StateMark';
import { type Finding, useWarnings } from '../advisor/api';
import { SEVERITIES } from '../advisor/parts';

type About = (finding: Finding) => boolean;

export function useWorstWarning(about: About): Finding | undefined {
  return useWarnings(useHere().account.id).data?.find(about);
}

/** A row's worst finding, for lists whose rows carry no health. */
export function FindingMark({ about }: { about: About }) {
  const worst = useWorstWarning(about);
  return worst ? (
    <StateMark state={SEVERITIES[worst.severity].state} className="wrap-words">
      {worst.title}
    </StateMark>
  ) : null;
}
