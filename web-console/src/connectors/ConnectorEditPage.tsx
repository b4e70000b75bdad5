import { useForm } from '@mantine/form';
import { useNavigate, useParams } from '@tanstack/react-router';
import { useState } from 'react';
import { asApiError } from '../api/error';
import { useWrite } from '../api/use-write';
import { Button, ButtonLink } from '../ui/Button';
import { noteDone } from '../ui/done-notes';
import { Listing } from '../ui/Listing';
import { PageHead } from '../ui/Page';
import { Note } from '../ui/states';
import { changeConnector, CHANGES, type Connector, useConnector } from './api';
import { type ConnectorForm, formErrors, formOf, serverErrors, toPatch } from './connector-form';
import { ConnectorEditor } from './ConnectorEditor';
import { TYPES } from './words';

export function ConnectorEditPage() {
  const { account, connector } = useParams({ from: '/accounts/$account/connectors/$connector/edit' });
  return (
    <Listing query={useConnector(account, connector)} what="the connector" page>
      {(found) => <Edit key={found.id} latest={found} />}
    </Listing>
  );
}

function Edit({ latest }: { latest: Connector }) {
  const navigate = useNavigate();
  // The form keeps the ETag that it began with, so that it overwrites nobody's change.
  const [base, setBase] = useState(latest);
  const form = useForm<ConnectorForm>({ initialValues: formOf(base), validate: (values) => formErrors(values, true) });
  const save = useWrite({ changes: CHANGES, send: () => changeConnector(base, toPatch(base, form.values)) });
  const detail = {
    to: '/accounts/$account/connectors/$connector',
    params: { account: base.account_id, connector: base.id },
  } as const;
  const submit = () =>
    save.mutate(undefined, {
      onError: (error) => form.setErrors(serverErrors(asApiError(error))),
      onSuccess: () => {
        noteDone('Connector saved.');
        void navigate(detail);
      },
    });
  const reload = () => {
    setBase(latest);
    form.setValues(formOf(latest));
    save.reset();
  };
  return (
    <>
      <PageHead
        tab={`Edit ${base.name}`}
        title={<span className="break">Edit {base.name}</span>}
        facts={<span>{TYPES[base.type]}. It keeps its position.</span>}
      />
      <ConnectorEditor
        form={form}
        editing={base}
        act="Save connector"
        call={save.call}
        onSubmit={submit}
        cancel={
          <ButtonLink look="ghost" {...detail}>
            Cancel
          </ButtonLink>
        }
      >
        {latest.etag !== base.etag && (save.isIdle || save.isError) ? (
          <Note
            tone="watch"
            role="status"
            title="The connector changed while you were editing"
            actions={
              <Button size="compact" onClick={reload}>
                Start again from theirs
              </Button>
            }
          />
        ) : null}
      </ConnectorEditor>
    </>
  );
}
