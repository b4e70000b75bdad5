import { Link, useNavigate, useParams, useSearch } from '@tanstack/react-router';
import { useState } from 'react';
import { useDenied } from '../frame/permissions';
import { plural } from '../lib/format';
import { Ago } from '../ui/Ago';
import { Button } from '../ui/Button';
import { ErrorLine } from '../ui/ErrorPanel';
import { PageHead } from '../ui/Page';
import { StateMark } from '../ui/StateMark';
import { Empty } from '../ui/states';
import { PageTabs } from '../ui/Tabs';
import './advisor.css';
import { type AdvisorStatus, useAdvisor, useCheck } from './api';
import { FindingList } from './FindingList';
import { SettingsDialog } from './SettingsDialog';

export function AdvisorPage() {
  const { account } = useParams({ from: '/accounts/$account/advisor' });
  const { tab } = useSearch({ from: '/accounts/$account/advisor' });
  const navigate = useNavigate();
  const status = useAdvisor(account).data;
  const check = useCheck(account);
  const no = useDenied('accounts:write');
  const [editing, setEditing] = useState(false);
  return (
    <>
      <PageHead
        tab="Advisor"
        title="Advisor"
        facts={
          <>
            <span>This account’s problems and risks. The overview and alert rules follow this list.</span>
            {status?.checked_at ? (
              <span>
                Checked <Ago time={status.checked_at} />
              </span>
            ) : null}
            {status?.checked_at && !status.complete ? (
              <StateMark state="stale">Part of the account could not be read</StateMark>
            ) : null}
            {status?.omitted ? <span>{plural(status.omitted, 'more finding')} not listed</span> : null}
          </>
        }
        actions={
          <>
            <Button blocked={no ?? (status ? null : 'They are being read.')} onClick={() => setEditing(true)}>
              Thresholds
            </Button>
            <Button blocked={check.isPending ? 'The check is under way.' : null} onClick={() => check.mutate()}>
              Check now
            </Button>
          </>
        }
      />
      {check.call.error ? <ErrorLine error={check.call.error} /> : null}
      <PageTabs
        label="Findings"
        tabs={{ Open: undefined, Dismissed: 'dismissed' }}
        chosen={tab}
        counts={{ Open: status && status.critical + status.warning + status.info, Dismissed: status?.dismissed }}
        onChoose={(value) =>
          void navigate({
            to: '/accounts/$account/advisor',
            params: { account },
            search: value ? { tab: 'dismissed' } : {},
            replace: true,
          })
        }
      >
        {() => (
          <FindingList
            account={account}
            state={tab ?? 'open'}
            empty={
              tab ? (
                <Empty title="Nothing is dismissed" drawing={false}>
                  <p className="ink2">A dismissed finding stays here until it ends.</p>
                </Empty>
              ) : (
                <NoFindings account={account} status={status} />
              )
            }
          />
        )}
      </PageTabs>
      {editing && status ? (
        <SettingsDialog account={account} settings={status.settings} onClose={() => setEditing(false)} />
      ) : null}
    </>
  );
}

function NoFindings({ account, status }: { account: string; status: AdvisorStatus | undefined }) {
  if (!status?.checked_at) {
    return (
      <Empty title="Not checked yet" drawing={false}>
        <p className="ink2">The first check follows within a minute, or press Check now.</p>
      </Empty>
    );
  }
  return (
    <Empty title="No findings" drawing={false}>
      <p className="ink2">
        The advisor keeps checking streams, consumers, connectors, limits, edge sites and credentials. To hear of a
        finding,{' '}
        <Link to="/accounts/$account/alerts" params={{ account }} search={{ tab: 'rules' }}>
          add an alert rule
        </Link>
        .
      </p>
    </Empty>
  );
}
