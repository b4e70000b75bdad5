import { Link } from '@tanstack/react-router';
import { useAlerts } from '../alerts/api';
import { plural } from '../lib/format';
import { type Column, DataTable } from '../ui/DataTable';
import { Section } from '../ui/Page';
import { StateMark } from '../ui/StateMark';
import { type Finding, useAdvisor, useFindings } from './api';
import { SeverityMark, TargetLink } from './parts';

const MOST = 4;

/** The worst findings and the number of firing alerts, for the overview. Without either it shows nothing. */
export function AdvisorSummary({ accountId: account }: { accountId: string }) {
  const status = useAdvisor(account).data;
  const findings = useFindings(account, 'open').data ?? [];
  const alerts = useAlerts(account, 'open');
  const firing = alerts.data?.filter((alert) => alert.state === 'firing').length ?? 0;
  if (findings.length === 0 && firing === 0) return null;
  const total = Math.max(findings.length, status ? status.critical + status.warning + status.info : 0);
  const columns: Column<Finding>[] = [
    { id: 'severity', header: 'Severity', cell: (row) => <SeverityMark severity={row.severity} /> },
    {
      id: 'title',
      header: 'Finding',
      cell: (row) => (
        <>
          <span className="wrap-words">{row.title}</span>
          <div className="only-phone small wrap-words">
            <TargetLink account={account} target={row.target} />
          </div>
        </>
      ),
    },
    {
      id: 'target',
      header: 'Of',
      className: 'from-desk',
      cell: (row) => <TargetLink account={account} target={row.target} />,
    },
  ];
  return (
    <Section
      title="Advisor"
      aside={
        firing > 0 ? (
          <Link to="/accounts/$account/alerts" params={{ account }}>
            <StateMark state="fault">{`${alerts.hasNextPage ? 'At least ' : ''}${plural(firing, 'alert')} firing`}</StateMark>
          </Link>
        ) : null
      }
      end={
        total > 0 ? (
          <Link to="/accounts/$account/advisor" params={{ account }}>
            Review {plural(total, 'finding')}
          </Link>
        ) : null
      }
    >
      {total > 0 ? (
        <DataTable
          caption="The advisor's worst findings"
          columns={columns}
          rows={findings.slice(0, MOST)}
          rowId={(row) => row.id}
        />
      ) : null}
    </Section>
  );
}
