import { Link } from '@tanstack/react-router';
import { useMemo } from 'react';
import guide from '../../../docs/guide/history.md?raw';
import { useAccount } from '../api/queries';
import { useHere } from '../frame/here';
import { CodeTabs } from '../ui/Code';
import { PageHead, Section } from '../ui/Page';
import { Charts } from './Charts';
import { accountCharts } from './specs';

/** The guide's example, with this console's address and the project. */
function scrapeConfig(project: string): string {
  const { protocol, host } = window.location;
  const example = /^```yaml\n(.*?)\n```$/ms.exec(guide)?.[1] ?? '';
  return example
    .replace('https', protocol.replace(':', ''))
    .replace('PROJECT', project)
    .replace('console.example.com', host);
}

export function MetricsPage() {
  const here = useHere();
  const id = here.account.id;
  const account = useAccount(id).data ?? here.account;
  const charts = useMemo(() => accountCharts(account), [account]);
  const curl = `curl -H "Authorization: Bearer $PENSTOCK_TOKEN" '${window.location.origin}/v1/accounts/${id}/metrics?range=24h'`;
  return (
    <>
      <PageHead
        tab="Metrics"
        title="Metrics"
        facts={<span>Kept for 30 days. Streams and consumers have charts on their own pages.</span>}
      />
      <Charts subject={{ account: id }} charts={charts} />
      <Section title="In your own tools">
        <div className="stack time-chart-export">
          <p className="ink2">
            Prometheus can scrape all accounts of the project {here.project.name}. It needs a{' '}
            <Link to="/orgs/$org/service-accounts" params={{ org: here.org.id }}>
              token
            </Link>{' '}
            with the scopes accounts:read, streams:read and consumers:read.
          </p>
          <CodeTabs
            label="Reading metrics"
            tabs={[
              { name: 'Prometheus', language: 'text', text: scrapeConfig(here.project.id) },
              { name: 'curl', language: 'shell', text: curl },
            ]}
          />
        </div>
      </Section>
    </>
  );
}
