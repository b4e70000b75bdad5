import { useAdvisor } from '../advisor/api';
import { plural } from '../lib/format';
import { StateMark } from '../ui/StateMark';

const FINDINGS_INTERVAL_MS = 60_000;

/** The navigation's mark for findings that are warnings or worse. */
export function ProblemMark({ account }: { account: string }) {
  const findings = useAdvisor(account, FINDINGS_INTERVAL_MS).data;
  const warnings = findings ? findings.critical + findings.warning : 0;
  if (warnings === 0) return null;
  return (
    <span className="to-end line" title={plural(warnings, 'problem')}>
      <StateMark state={findings?.critical ? 'fault' : 'watch'} size={10} hidden={plural(warnings, 'problem')} />
    </span>
  );
}
