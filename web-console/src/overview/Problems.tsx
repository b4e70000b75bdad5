import { Link } from '@tanstack/react-router';
import { type Finding, useAdvisor, useFindings } from '../advisor/api';
import { remedyLink, SeverityMark, TargetLink } from '../advisor/parts';
import { useAlerts } from '../alerts/api';
import { asApiError } from '../api/error';
import { plural } from '../lib/format';
import { ButtonLink } from '../ui/Button';
import { type Column, DataTable } from '../ui/DataTable';
import { ErrorLine } from '../ui/ErrorPanel';
import { Section } from '../ui/Page';
import { StateMark } from '../ui/StateMark';
import { Note } from '../ui/states';

const MOST = 6;

const objectOf = ({ kind, target }: Finding) =>
  target.id ?? (target.stream ? `${target.type} ${target.stream} ${target.name}` : kind);

/** The worst finding of each object that the banner does not name. Advice on settings is left out. */
function belowBanner(findings: Finding[]): Finding[] {
  return findings
    .filter(({ severity, kind }) => severity !== 'info' || kind === 'consumer_behind' || kind === 'unrouted_messages')
    .filter((finding, at, all) => all.findIndex((other) => objectOf(other) === objectOf(finding)) === at)
    .slice(findings[0]?.severity === 'critical' ? 1 : 0);
}

/** A banner for the first critical finding. */
export function WorstProblem({ account }: { account: string }) {
  const worst = useFindings(account, 'open').data?.[0];
  if (worst?.severity !== 'critical') return null;
  const { stream, name } = worst.target;
  return (
    <Note
      tone="fault"
      title={
        <>
          {worst.title}: <TargetLink account={account} target={worst.target} />.
        </>
      }
      actions={
        worst.kind === 'consumer_stuck' && stream ? (
          <ButtonLink
            to="/accounts/$account/streams/$stream/consumers/$consumer"
            params={{ account, stream, consumer: name }}
          >
            See why and fix
          </ButtonLink>
        ) : (
          <ButtonLink to="/accounts/$account/advisor" params={{ account }}>
            See why and fix
          </ButtonLink>
        )
      }
    >
      {worst.summary}
    </Note>
  );
}

/** The top of the advisor's list and the number of firing alerts. It shows nothing while all is well. */
export function Problems({ account }: { account: string }) {
  const status = useAdvisor(account).data;
  const { data: findings = [], error } = useFindings(account, 'open');
  const alerts = useAlerts(account, 'open');
  const firing = alerts.data?.filter((alert) => alert.state === 'firing').length ?? 0;
  const partial = status?.checked_at && !status.complete;
  if (findings.length === 0 && firing === 0 && !error && !partial) return null;
  const total = Math.max(findings.length, status ? status.critical + status.warning + status.info : 0);
  const rows = belowBanner(findings);
  const columns: Column<Finding>[] = [
    { id: 'severity', header: 'Severity', cell: (row) => <SeverityMark severity={row.severity} /> },
    {
      id: 'title',
      header: 'Finding',
      cell: (row) => (
        <div className="wrap-words" style={{ paddingBlock: 6 }}>
          {row.title}: <TargetLink account={account} target={row.target} />
          <div className="tiny ink3 break">
            {row.summary}{' '}
            {remedyLink(account, row) ??
              (row.fixes.length ? (
                <Link to="/accounts/$account/advisor" params={{ account }}>
                  Review the fix
                </Link>
              ) : null)}
          </div>
        </div>
      ),
    },
  ];
  return (
    <Section
      title="Needs a look"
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
      {error ? <ErrorLine error={asApiError(error)} /> : null}
      {partial ? <StateMark state="stale">Part of the account could not be checked</StateMark> : null}
      {rows.length > 0 ? (
        <DataTable
          caption="The advisor's worst findings"
          columns={columns}
          rows={rows.slice(0, MOST)}
          rowId={(row) => row.id}
        />
      ) : null}
    </Section>
  );
}
