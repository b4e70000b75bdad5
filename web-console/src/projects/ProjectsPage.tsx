import { IconPlus } from '@tabler/icons-react';
import { Link, useParams } from '@tanstack/react-router';
import { useState } from 'react';
import { useOrganization } from '../api/organization';
import { useTree } from '../api/queries';
import { usePrincipal, useProjects } from '../api/resources';
import type { Account, Project } from '../api/types';
import { denied } from '../frame/permissions';
import { dateTime, plural } from '../lib/format';
import { usePrefs } from '../lib/prefs';
import { Button } from '../ui/Button';
import { type Column, DataTable } from '../ui/DataTable';
import { Listing } from '../ui/Listing';
import { PageHead, Section } from '../ui/Page';
import { ShortKey } from '../ui/ShortKey';
import { CopyTerraform } from '../ui/Terraform';
import { AccountDialog } from './AccountDialog';
import { CloseOrganisation } from './CloseOrganisation';
import { ProjectDialog } from './ProjectDialog';
import { RenameOrganisation } from './RenameOrganisation';

function Accounts({ project }: { project: Project }): React.ReactElement | null {
  const { zone } = usePrefs();
  const accounts = useTree()
    .data?.filter((entry) => entry.project.id === project.id)
    .map((entry) => entry.account);
  if (!accounts) return null;
  if (accounts.length === 0) return <p className="ink2">No account yet. Clients connect to an account.</p>;
  const columns: Column<Account>[] = [
    {
      id: 'name',
      header: 'Account',
      cell: (account) => (
        <Link className="resource" to="/accounts/$account" params={{ account: account.id }}>
          {account.name}
        </Link>
      ),
    },
    {
      id: 'key',
      header: 'Public key',
      className: 'from-desk',
      cell: (account) =>
        account.public_key ? <ShortKey text={account.public_key} what={`public key of ${account.name}`} /> : '–',
    },
    {
      id: 'created',
      header: 'Created',
      className: 'num',
      cellClassName: 'ink2',
      cell: (account) => dateTime(account.created_at, zone),
    },
  ];
  return (
    <DataTable
      caption={`Accounts of ${project.name}`}
      columns={columns}
      rows={accounts}
      rowId={(account) => account.id}
    />
  );
}

export function ProjectsPage(): React.ReactElement {
  const { org } = useParams({ from: '/orgs/$org' });
  const projects = useProjects(org);
  const principal = usePrincipal().data;
  const [editing, setEditing] = useState<Project | 'new' | null>(null);
  const [adding, setAdding] = useState<Project | null>(null);
  const closed = useOrganization(org).data?.state === 'closed';
  if (closed) return <PageHead tab="Projects" title="Projects and accounts" facts="A closed organisation has none." />;
  return (
    <>
      <PageHead
        tab="Projects"
        title="Projects and accounts"
        facts={projects.data ? <span>{plural(projects.data.length, 'project')}</span> : null}
        actions={
          <>
            <RenameOrganisation org={org} blocked={denied(principal, org, '', 'organization:write')} />
            <Button
              look="primary"
              blocked={denied(principal, org, '', 'projects:write')}
              onClick={() => setEditing('new')}
            >
              <IconPlus size={15} stroke={1.8} aria-hidden="true" />
              Create project{' '}
            </Button>
          </>
        }
      />
      <Listing query={projects} what="projects" empty={<p className="ink2">No project yet.</p>}>
        {(rows) =>
          rows.map((project) => (
            <Section
              key={project.id}
              title={project.name}
              aside={[project.environment, project.description].filter(Boolean).join(', ')}
              end={
                <span className="line wrap">
                  <Button
                    size="compact"
                    aria-label={`Create account in ${project.name}`}
                    blocked={denied(principal, org, project.id, 'accounts:write')}
                    onClick={() => setAdding(project)}
                  >
                    Create account
                  </Button>
                  <Button
                    size="compact"
                    aria-label={`Edit ${project.name}`}
                    blocked={denied(principal, org, project.id, 'projects:write')}
                    onClick={() => setEditing(project)}
                  >
                    Edit
                  </Button>
                  <CopyTerraform kind="project" object={project} what={`project ${project.name}`} size="compact" />
                </span>
              }
            >
              <Accounts project={project} />
            </Section>
          ))
        }
      </Listing>
      <CloseOrganisation org={org} />
      {editing ? (
        <ProjectDialog org={org} project={editing === 'new' ? null : editing} onClose={() => setEditing(null)} />
      ) : null}
      {adding ? <AccountDialog project={adding} onClose={() => setAdding(null)} /> : null}
    </>
  );
}
