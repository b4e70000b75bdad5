import { Menu } from '@mantine/core';
import { useState } from 'react';
import { DangerDialog } from '../ui/DangerDialog';
import { type Column, DataTable } from '../ui/DataTable';
import { noteDone } from '../ui/done-notes';
import { Listing } from '../ui/Listing';
import { MoreActions } from '../ui/MoreActions';
import { StateMark } from '../ui/StateMark';
import { Empty } from '../ui/states';
import { CopyTerraform } from '../ui/Terraform';
import { type Channel, type Rule, useDeleteRule, useRules } from './api';
import { conditionWords } from './rule-form';

interface Props {
  account: string;
  channels: readonly Channel[];
  blocked: string | null;
  onEdit: (rule: Rule) => void;
}

function RuleState({ rule }: { rule: Rule }) {
  if (!rule.enabled) return <StateMark state="held">Off</StateMark>;
  return rule.warnings.length > 0 ? (
    <StateMark state="watch">Cannot fire</StateMark>
  ) : (
    <StateMark state="steady">On</StateMark>
  );
}

export function RulesTab({ account, channels, blocked, onEdit }: Props) {
  const rules = useRules(account);
  const remove = useDeleteRule();
  const [deleting, setDeleting] = useState<Rule | null>(null);
  const names = (rule: Rule) =>
    channels
      .filter(({ id }) => rule.channel_ids.includes(id))
      .map(({ name }) => name)
      .join(', ') || 'console only';
  const columns: Column<Rule>[] = [
    {
      id: 'name',
      header: 'Rule',
      sortFirst: 'asc',
      sortValue: (rule) => rule.name,
      cell: (rule) => (
        <>
          <div className="break">{rule.name}</div>
          <div className="small ink2 wrap-words">{conditionWords(rule)}</div>
          {rule.warnings.map((warning) => (
            <div key={warning} className="small wrap-words break">
              {warning}
            </div>
          ))}
        </>
      ),
    },
    { id: 'channels', header: 'Sends to', className: 'from-desk', cell: names },
    {
      id: 'state',
      header: 'State',
      cell: (rule) => <RuleState rule={rule} />,
    },
    {
      id: 'copy',
      header: 'Copy as',
      hiddenHeader: true,
      className: 'num from-desk',
      cell: (rule) => <CopyTerraform kind="alert_rule" object={rule} what={`rule ${rule.name}`} size="compact" />,
    },
    {
      id: 'actions',
      header: 'Actions',
      hiddenHeader: true,
      className: 'num',
      cell: (rule) => (
        <MoreActions what={`change or delete ${rule.name}`} blocked={blocked}>
          <Menu.Item className="menu-item" data-autofocus onClick={() => onEdit(rule)}>
            Change rule
          </Menu.Item>
          <Menu.Item className="menu-item danger" onClick={() => setDeleting(rule)}>
            Delete rule
          </Menu.Item>
        </MoreActions>
      ),
    },
  ];
  return (
    <>
      <Listing
        query={rules}
        what="alert rules"
        columns={['Rule', 'Sends to', 'State']}
        empty={
          <Empty title="No rule yet" drawing={false}>
            <p className="ink2">
              A rule watches the advisor’s findings or a figure such as a consumer’s lag. One on findings is a good
              start.
            </p>
          </Empty>
        }
      >
        {(rows) => (
          <DataTable
            caption="Alert rules"
            columns={columns}
            rows={rows}
            rowId={(rule) => rule.id}
            sort={{ id: 'name', desc: false }}
          />
        )}
      </Listing>
      {deleting ? (
        <DangerDialog
          opened
          onClose={() => setDeleting(null)}
          act="Delete rule"
          name={deleting.name}
          impact={[{ what: 'Sends to', figure: names(deleting) }]}
          consequence="Its firing alerts are closed, and their channels are told so."
          onConfirm={async () => {
            await remove.mutateAsync(deleting);
            noteDone(`Rule ${deleting.name} deleted.`);
          }}
        />
      ) : null}
    </>
  );
}
