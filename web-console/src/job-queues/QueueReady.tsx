import { Link } from '@tanstack/react-router';
import { asApiError } from '../api/error';
import { useConnectInfo, useConsumer, useStream } from '../api/queries';
import { useClientUsers } from '../client-code/client-users';
import { ClientCode } from '../client-code/ClientCode';
import { WorkerCode } from '../client-code/WorkerCode';
import { ButtonLink } from '../ui/Button';
import { ErrorPanel } from '../ui/ErrorPanel';
import { PageHead, Section } from '../ui/Page';
import { Loading } from '../ui/states';
import { WORKER } from './queue-form';

/** How to send a job to a new queue, and how to work it. */
export function QueueReady({ account, name }: { account: string; name: string }) {
  const stream = useStream(account, name);
  const consumer = useConsumer(account, name, WORKER);
  const info = useConnectInfo(account);
  const [user] = useClientUsers(account);
  if (!stream.data || !consumer.data || !info.data) {
    const failed = [stream, consumer, info].find((query) => query.error);
    if (!failed) return <Loading what={`job queue ${name}`} rows={4} />;
    return (
      <ErrorPanel
        page
        what={`Job queue ${name} could not be read`}
        error={asApiError(failed.error)}
        onRetry={() => void failed.refetch()}
      />
    );
  }
  const subject = (stream.data.subjects[0] ?? '').replace(/>$/, 'acme.resize');
  return (
    <>
      <PageHead
        tab={`Job queue ${name}`}
        title={
          <span>
            Job queue <span className="mono break">{name}</span> is ready
          </span>
        }
        facts={<span>The consumer's page shows the busiest customers, retries and dead letters.</span>}
        actions={
          <ButtonLink
            look="primary"
            to="/accounts/$account/streams/$stream/consumers/$consumer"
            params={{ account, stream: name, consumer: WORKER }}
          >
            Open consumer
          </ButtonLink>
        }
      />
      <Section first title="Send a job">
        <ClientCode
          url={info.data.client_urls[0] ?? ''}
          user={user?.name}
          offer={{ heading: 'Publish to a stream', subject }}
        >
          <p className="small ink2">
            In <span className="mono break">{subject}</span>, put your customer's id in place of{' '}
            <span className="mono">acme</span>.
            {user ? null : (
              <>
                {' '}
                First{' '}
                <Link to="/accounts/$account/credentials" params={{ account }} search={{ create: true }}>
                  create a credential
                </Link>
                .
              </>
            )}
          </p>
        </ClientCode>
      </Section>
      <Section title="Work it">
        <WorkerCode account={account} consumer={consumer.data} />
      </Section>
    </>
  );
}
