import { useQueryClient } from '@tanstack/react-query';
import { useNavigate } from '@tanstack/react-router';
import { useState } from 'react';
import { api, body } from '../api/client';
import { treeQuery } from '../api/queries';
import type { Account, Project } from '../api/types';
import { useWrite } from '../api/use-write';
import { slugProblem } from '../lib/slug';
import { useRegions } from '../regions/api';
import { noteDone } from '../ui/done-notes';
import { FormDialog } from '../ui/FormDialog';
import { PlainField, SelectField } from '../ui/FormFields';

export function AccountDialog({ project, onClose }: { project: Project; onClose: () => void }): React.ReactElement {
  const navigate = useNavigate();
  const client = useQueryClient();
  const [name, setName] = useState('');
  const regions = useRegions();
  const [home, setHome] = useState('');
  const create = useWrite({
    changes: ['projects', 'limits'],
    send: async (form: { name: string; home_region?: string }, header) => {
      const account = body(
        await api.POST('/v1/projects/{project}/accounts', {
          params: { path: { project: project.id }, header },
          body: form,
        }),
      ) as Account;
      // The account's frame finds it in this list.
      await client.refetchQueries({ queryKey: treeQuery.queryKey });
      return account;
    },
  });
  const open = (account: Account): void => {
    noteDone(`Account ${account.name} created.`);
    void navigate({ to: '/accounts/$account/get-started', params: { account: account.id } });
  };
  return (
    <FormDialog
      opened
      onClose={onClose}
      title={`Create account in ${project.name}`}
      lead="An account has its own subjects, streams and credentials. It gets a share of the plan’s limits, which its settings can change."
      act="Create account"
      blocked={slugProblem(name)}
      call={create.call}
      onSubmit={() => create.mutate({ name, ...(home ? { home_region: home } : {}) }, { onSuccess: open })}
    >
      <PlainField
        label="Name"
        mono
        autoFocus
        placeholder="orders"
        value={name}
        onChange={setName}
        error={name ? slugProblem(name) : null}
      />
      {regions.length > 1 ? (
        <SelectField
          label="Home region"
          mono
          value={home}
          onChange={setHome}
          options={[
            { value: '', label: 'The service’s default' },
            ...regions.map((region) => ({ value: region.name, label: region.name })),
          ]}
        />
      ) : null}
    </FormDialog>
  );
}
