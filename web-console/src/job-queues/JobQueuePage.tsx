import { useForm } from '@mantine/form';
import { useNavigate, useParams, useSearch } from '@tanstack/react-router';
import { useState } from 'react';
import { type ApiError, asApiError } from '../api/error';
import { useRefresh } from '../api/queries';
import { useHere } from '../frame/here';
import { useDenied } from '../frame/permissions';
import { blockingErrors } from '../lib/form-errors';
import { textProps, unitProps } from '../lib/form-input';
import { plural } from '../lib/format';
import { replicasOf } from '../lib/replicas';
import { ReplicasField } from '../streams/SharedFields';
import { Button, ButtonLink } from '../ui/Button';
import { ErrorLine } from '../ui/ErrorPanel';
import { TextField } from '../ui/FormFields';
import { NewTabLink } from '../ui/help-links';
import { PageHead } from '../ui/Page';
import { StateMark } from '../ui/StateMark';
import { CountField, DurationField, DurationsField, SizeField } from '../ui/TypedFields';
import { createQueue } from './create-queue';
import { prefixOf, queueErrors, type QueueForm, queueSentence, toPlan, USUAL_QUEUE, WORKER } from './queue-form';
import { QueueReady } from './QueueReady';

const ROUTE = '/accounts/$account/consumers/~job-queue';

const FIELD_OF: Record<string, keyof QueueForm> = {
  name: 'name',
  subjects: 'prefix',
  max_bytes: 'maxBytes',
  key_limit: 'keyLimit',
  max_deliver: 'maxDeliver',
  nak_delay: 'nakDelay',
  hold: 'hold',
};

export function JobQueuePage() {
  const { account } = useParams({ from: ROUTE });
  const { ready } = useSearch({ from: ROUTE });
  return ready ? <QueueReady account={account} name={ready} /> : <Creator account={account} />;
}

function Creator({ account }: { account: string }) {
  const navigate = useNavigate();
  const refresh = useRefresh();
  const { project } = useHere();
  const denied = [useDenied('streams:write'), useDenied('consumers:write')].find(Boolean);
  const [busy, setBusy] = useState(false);
  const [failure, setFailure] = useState<ApiError | null>(null);
  // A run that failed may have finished all the same, if only its last answer got lost.
  const [failedPlan, setFailedPlan] = useState('');
  const form = useForm<QueueForm & Record<string, unknown>>({
    initialValues: { ...USUAL_QUEUE, replicas: replicasOf(project.default_replicas) },
    validateInputOnBlur: true,
    validate: queueErrors,
  });
  const { values } = form;
  const prefix = prefixOf(values) || 'jobs';
  const wrong = blockingErrors(form);
  const toFix = wrong > 0 ? `${plural(wrong, 'field')} to fix` : null;

  const submit = form.onSubmit(async () => {
    if (busy || denied) return;
    const plan = toPlan(values, project.environment === 'production');
    setBusy(true);
    setFailure(null);
    try {
      const outcome = await createQueue(account, plan);
      if (outcome === 'created' || (outcome === 'exists' && failedPlan === JSON.stringify(plan))) {
        await navigate({ to: ROUTE, params: { account }, search: { ready: values.name } });
      } else {
        const what = outcome === 'exists' ? 'The job queue' : 'A stream';
        form.setFieldError('name', `${what} ${values.name} exists already. Choose another name.`);
      }
    } catch (error) {
      const failed = asApiError(error);
      form.setErrors(failed.reasonsAt(FIELD_OF));
      setFailure(failed);
      setFailedPlan(JSON.stringify(plan));
    } finally {
      setBusy(false);
      void refresh('streams', 'stream', 'consumers', 'consumer', 'account', 'onboarding');
    }
  });

  return (
    <>
      <PageHead
        tab="Create job queue"
        title="Create job queue"
        facts={<span>One queue for the jobs of all your customers, with retries and dead letters.</span>}
      />
      <div className="form-grid">
        <form onSubmit={submit} noValidate>
          <div className="form-group">
            <h2>Queue</h2>
            <div>
              <TextField
                form={form}
                path="name"
                label="Name"
                mono
                subject
                help="Its stream's name. Cannot be changed later."
              />
              <TextField
                form={form}
                path="prefix"
                label="Subject prefix"
                mono
                subject
                optional
                placeholder={prefix}
                help={`The customer comes next: ${prefix}.acme.resize is a job of acme.`}
              />
              <CountField
                label="Jobs of a customer at a time"
                optional
                placeholder="one, in order"
                help="Keep it below your number of workers. With a number, a customer's jobs run in any order."
                {...textProps(form, 'keyLimit')}
              />
            </div>
          </div>
          <div className="form-group">
            <h2>Retries</h2>
            <div>
              <div className="pair stacks">
                <CountField
                  label="Attempts"
                  placeholder=""
                  help="Then the job becomes a dead letter."
                  {...textProps(form, 'maxDeliver')}
                />
                <DurationsField
                  label="Delays after a nak"
                  optional
                  placeholder="none"
                  help="The last one repeats."
                  {...textProps(form, 'nakDelay')}
                />
              </div>
              <DurationField
                label="Longest job"
                optional
                placeholder="30 seconds"
                help="A connected worker keeps its job this long. If it disconnects, another gets the job at once."
                {...textProps(form, 'hold')}
                {...unitProps(form, 'holdUnit')}
              />
            </div>
          </div>
          <div className="form-group">
            <h2>Storage</h2>
            <div>
              <SizeField
                label="Maximum size"
                help="Reserved from the account's storage for each replica. A full queue refuses new jobs and drops none."
                {...textProps(form, 'maxBytes')}
                {...unitProps(form, 'maxBytesUnit')}
              />
              <ReplicasField
                of="stream"
                value={values.replicas}
                onChange={(value) => form.setFieldValue('replicas', value)}
              />
            </div>
          </div>
          <div className="action-bar">
            {failure ? (
              <div className="outcome">
                <ErrorLine error={failure} />
                <p className="small ink2">Create it again under the same name to finish whatever is missing.</p>
              </div>
            ) : null}
            <Button type="submit" look="primary" blocked={denied ?? (busy ? 'The queue is being created.' : toFix)}>
              {busy ? 'Creating job queue' : 'Create job queue'}
            </Button>
            <ButtonLink look="ghost" to="/accounts/$account/consumers" params={{ account }}>
              Cancel
            </ButtonLink>
            {toFix ? <StateMark state="fault">{toFix}</StateMark> : null}
          </div>
        </form>
        <aside>
          <div className="label">What this will do</div>
          <p style={{ fontSize: 'var(--t-lg)', lineHeight: '24px', margin: '4px 0 14px' }} aria-live="polite">
            {queueSentence(values)}
          </p>
          <p className="ink2">
            It makes the work-queue stream <span className="mono break">{values.name}</span>, its consumer{' '}
            <span className="mono">{WORKER}</span>, and the account's stream for dead letters if there is none. The{' '}
            <NewTabLink href="/help/guide/job-queues">guide</NewTabLink> has the same for Terraform.
          </p>
        </aside>
      </div>
    </>
  );
}
