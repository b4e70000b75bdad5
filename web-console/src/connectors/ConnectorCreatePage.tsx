import { useForm } from '@mantine/form';
import { Link, useNavigate } from '@tanstack/react-router';
import { useState } from 'react';
import { api } from '../api/client';
import { asApiError } from '../api/error';
import { useRefresh } from '../api/queries';
import { useIdempotencyKey } from '../api/use-idempotency-key';
import { useWrite } from '../api/use-write';
import { useHere } from '../frame/here';
import { ButtonLink } from '../ui/Button';
import { noteDone } from '../ui/done-notes';
import { PageHead } from '../ui/Page';
import { SecretDialog } from '../ui/SecretDialog';
import {
  actOn,
  CHANGES,
  checkWithoutStream,
  type Connector,
  createConnector,
  deleteConnector,
  testConnector,
} from './api';
import { type ConnectorForm, EMPTY_CONNECTOR, formErrors, serverErrors, toConnector } from './connector-form';
import { ConnectorEditor } from './ConnectorEditor';
import { TestNote } from './parts';

const DETAIL = '/accounts/$account/connectors/$connector';

/** Creates a paused connector and starts it if its test passes. A webhook stays paused, as its receiver needs the secret first. */
export function ConnectorCreatePage() {
  const account = useHere().account.id;
  const navigate = useNavigate();
  const refresh = useRefresh();
  const withKey = useIdempotencyKey();
  const form = useForm<ConnectorForm>({
    initialValues: EMPTY_CONNECTOR,
    validate: (values) => formErrors(values, false),
  });
  const [saved, setSaved] = useState<Connector | null>(null);
  const open = (connector: string) => void navigate({ to: DETAIL, params: { account, connector } });

  const showRefusal = (error: unknown): never => {
    form.setErrors(serverErrors(asApiError(error)));
    throw error;
  };
  const save = async (): Promise<Connector> => {
    const wanted = { ...toConnector(form.values), paused: true };
    // A patch cannot correct the topic, so the earlier attempt is replaced. Its ETag shows that nobody has started it.
    if (saved) await deleteConnector(saved);
    setSaved(null);
    if (!form.values.stream) {
      await checkWithoutStream(account, wanted).catch(showRefusal);
      const stream = { name: wanted.stream, subjects: [`${wanted.subject_prefix}.>`] };
      await withKey(stream, (key) =>
        api.POST('/v1/accounts/{account}/streams', {
          params: { path: { account }, header: { 'Idempotency-Key': key } },
          body: stream,
        }),
      );
      noteDone(`Stream ${stream.name} created.`);
      await refresh('streams');
      form.setFieldValue('stream', stream.name);
    }
    return withKey(wanted, (key) => createConnector(account, wanted, key)).catch(showRefusal);
  };
  const create = useWrite({
    changes: CHANGES,
    send: async () => {
      const made = await save();
      setSaved(made);
      const test = made.webhook ? undefined : await testConnector(made);
      if (test?.ok) await actOn(made, 'resume');
      return { id: made.id, test };
    },
  });

  return (
    <>
      <PageHead
        tab="Create connector"
        title="Create connector"
        facts={<span>It copies messages between one stream and another system.</span>}
      />
      <ConnectorEditor
        form={form}
        call={create.call}
        act={form.values.type === 'webhook_out' ? 'Create connector' : 'Test and start'}
        onSubmit={() => create.mutate(undefined, { onSuccess: ({ id, test }) => test?.ok && open(id) })}
        cancel={
          <ButtonLink look="ghost" to="/accounts/$account/connectors" params={{ account }}>
            {saved ? 'Close' : 'Cancel'}
          </ButtonLink>
        }
      >
        <TestNote busy={create.isPending && saved !== null} result={create.data?.test} />
        {saved && !create.isPending && !create.data?.test?.ok ? (
          <p className="small break">
            <Link to={DETAIL} params={{ account, connector: saved.id }}>
              {saved.name}
            </Link>{' '}
            is saved and paused. Sending this form again replaces it.
          </p>
        ) : null}
      </ConnectorEditor>
      {saved?.signing_secret ? (
        <SecretDialog
          title="Signing secret"
          what="secret"
          secret={saved.signing_secret}
          commands={[]}
          onDone={() => open(saved.id)}
          lead="Copy it now; it is never shown again. The receiver verifies requests with it and any Standard Webhooks library."
        >
          <p className="small">The connector is paused. Resume it when the receiver is ready.</p>
        </SecretDialog>
      ) : null}
    </>
  );
}
