import { useState } from 'react';
import { api } from '../api/client';
import { useRefresh } from '../api/queries';
import type { Project } from '../api/types';
import { useDenied } from '../frame/permissions';
import { plural } from '../lib/format';
import { useCall } from '../lib/use-call';
import { Button } from '../ui/Button';
import { Choice } from '../ui/Field';
import { FormDialog } from '../ui/FormDialog';
import { Section } from '../ui/Page';
import { noteDone } from '../ui/done-notes';

function effectOf(minimum: number): string {
  return minimum === 1
    ? 'A NATS client that asks for one replica gets one, and most clients do unless they are told otherwise.'
    : `A NATS client that asks for fewer gets ${minimum}. One replica stays possible by choosing it in a form here.`;
}

/** The fewest replicas of new streams and buckets, which is a setting of the project. */
export function ReplicasSection({ project }: { project: Project }) {
  const [editing, setEditing] = useState(false);
  const denied = useDenied('projects:write');
  const alone = project.max_replicas < 3 && project.min_replicas === 1;
  return (
    <Section
      title="Replicas"
      aside={`of new streams and buckets in every account of project ${project.name}`}
      end={
        <Button
          size="compact"
          blocked={denied ?? (alone ? 'Three replicas need three zones, and this service has fewer.' : null)}
          onClick={() => setEditing(true)}
        >
          Change minimum
        </Button>
      }
    >
      <dl className="pairs">
        <dt>Minimum</dt>
        <dd>
          {plural(project.min_replicas, 'replica')}. <span className="ink2">{effectOf(project.min_replicas)}</span>
        </dd>
        <dt>Default</dt>
        <dd>{plural(project.default_replicas, 'replica')}</dd>
      </dl>
      {editing ? <MinimumDialog project={project} onClose={() => setEditing(false)} /> : null}
    </Section>
  );
}

function MinimumDialog({ project, onClose }: { project: Project; onClose: () => void }) {
  const refresh = useRefresh();
  const call = useCall();
  const [minimum, setMinimum] = useState(project.min_replicas);
  const choices = [1, 2, 3, 4, 5].filter((n) => n === project.min_replicas || (n % 2 && n <= project.max_replicas));
  const save = async () => {
    const body = { min_replicas: minimum };
    const done = await call.run(async () => {
      try {
        await api.PATCH('/v1/projects/{project}', {
          params: { path: { project: project.id }, header: { 'If-Match': project.etag } },
          body,
          headers: { 'Content-Type': 'application/merge-patch+json' },
        });
      } finally {
        // After a refusal too: the next try then has the project's newest version.
        await refresh('tree', 'projects');
      }
    }, body);
    if (!done) return;
    noteDone(`New streams and buckets of ${project.name} get at least ${plural(minimum, 'replica')}.`);
    onClose();
  };
  return (
    <FormDialog
      opened
      onClose={onClose}
      title="Change minimum replicas"
      lead="Streams and buckets that exist keep their replicas."
      act="Change minimum"
      blocked={minimum === project.min_replicas ? 'Nothing is changed yet.' : null}
      call={call}
      onSubmit={save}
    >
      <Choice
        label="At least"
        short
        value={String(minimum)}
        onChange={(value) => setMinimum(Number(value))}
        options={choices.map((n) => ({ value: String(n), label: plural(n, 'replica') }))}
        help={effectOf(minimum)}
      />
    </FormDialog>
  );
}
