import { useState } from 'react';
import { api } from '../api/client';
import type { Project } from '../api/types';
import { useWrite } from '../api/use-write';
import { slugProblem } from '../lib/slug';
import { noteDone } from '../ui/done-notes';
import { Choice } from '../ui/Field';
import { FormDialog } from '../ui/FormDialog';
import { PlainField } from '../ui/FormFields';

type Form = Pick<Project, 'name' | 'description' | 'environment'>;

interface Props {
  org: string;
  /** Null creates one. */
  project: Project | null;
  onClose: () => void;
}

export function ProjectDialog({ org, project, onClose }: Props): React.ReactElement {
  const [name, setName] = useState(project?.name ?? '');
  const [description, setDescription] = useState(project?.description ?? '');
  const [environment, setEnvironment] = useState<Form['environment']>(project?.environment ?? 'development');
  const save = useWrite({
    changes: ['projects', 'tree', 'limits', 'principal'],
    send: (form: Form, header) =>
      project
        ? api.PATCH('/v1/projects/{project}', {
            params: { path: { project: project.id }, header: { 'If-Match': project.etag } },
            headers: { 'Content-Type': 'application/merge-patch+json' },
            body: form,
          })
        : api.POST('/v1/orgs/{org}/projects', { params: { path: { org }, header }, body: form }),
  });
  const done = (): void => {
    noteDone(`Project ${name} ${project ? 'changed' : 'created'}.`);
    onClose();
  };
  return (
    <FormDialog
      opened
      onClose={onClose}
      title={project ? `Edit project ${project.name}` : 'Create project'}
      lead="A project groups accounts, for roles, budgets and metrics. By default, its streams get three replicas where the service has three zones."
      act={project ? 'Save project' : 'Create project'}
      blocked={slugProblem(name)}
      call={save.call}
      onSubmit={() => save.mutate({ name, description, environment }, { onSuccess: done })}
    >
      <PlainField
        label="Name"
        mono
        autoFocus
        placeholder="shop"
        value={name}
        onChange={setName}
        error={name ? slugProblem(name) : null}
      />
      <PlainField label="Description" optional value={description} onChange={setDescription} />
      <Choice
        label="Environment"
        value={environment}
        onChange={setEnvironment}
        options={[
          { value: 'development', label: 'Development' },
          { value: 'production', label: 'Production' },
        ]}
        help="In production, new accounts, streams and buckets are protected from deletion."
      />
    </FormDialog>
  );
}
