import { IconPlus } from '@tabler/icons-react';
import { useNavigate, useParams, useSearch } from '@tanstack/react-router';
import { useState } from 'react';
import { useHere } from '../frame/here';
import { useAllowedInOrganization, useDenied } from '../frame/permissions';
import { Button } from '../ui/Button';
import { PageHead } from '../ui/Page';
import { Empty } from '../ui/states';
import { PageTabs } from '../ui/Tabs';
import { AlertList } from './AlertList';
import { type Rule, useChannels, useRules } from './api';
import { ChannelDialogs, type ChannelStep } from './ChannelDialogs';
import { ChannelsTab } from './ChannelsTab';
import { RuleDialog } from './RuleDialog';
import { RulesTab } from './RulesTab';

export function AlertsPage() {
  const { account } = useParams({ from: '/accounts/$account/alerts' });
  const { tab, channel } = useSearch({ from: '/accounts/$account/alerts' });
  const navigate = useNavigate();
  const channels = useChannels(useHere().org.id);
  const rules = useRules(account);
  const noRules = useDenied('streams:write') ?? (channels.data ? null : 'The channels have not been read yet.');
  const noChannels = useAllowedInOrganization('accounts:write')
    ? null
    : 'Channels need accounts:write in the whole organisation. An owner or admin has it.';
  const [editing, setEditing] = useState<{ rule: Rule | null } | null>(null);
  const [step, setStep] = useState<ChannelStep | null>(null);
  const plus = <IconPlus size={15} stroke={1.8} aria-hidden="true" />;

  const panel = () => {
    if (tab === 'rules')
      return (
        <RulesTab
          account={account}
          channels={channels.data ?? []}
          blocked={noRules}
          onEdit={(rule) => setEditing({ rule })}
        />
      );
    if (tab === 'channels')
      return (
        <ChannelsTab account={account} channels={channels} picked={channel} blocked={noChannels} onStep={setStep} />
      );
    const empty = (
      <Empty title={tab ? 'No alert has ended yet' : 'No open alerts'} drawing={false}>
        <p className="ink2">
          {rules.data?.every((rule) => !rule.enabled)
            ? 'No rule is watching this account. Add a channel, then create a rule.'
            : 'The rules are checked after each sample of the account.'}
        </p>
      </Empty>
    );
    return <AlertList account={account} state={tab ?? 'open'} empty={empty} />;
  };
  return (
    <>
      <PageHead
        tab="Alerts"
        title="Alerts"
        facts={<span>Mail and webhooks when a finding appears or a threshold is crossed, and when that ends.</span>}
        actions={
          <>
            <Button blocked={noChannels} onClick={() => setStep({ step: 'edit', channel: null })}>
              {plus}
              Add channel
            </Button>
            <Button look="primary" blocked={noRules} onClick={() => setEditing({ rule: null })}>
              {plus}
              Create rule
            </Button>
          </>
        }
      />
      <PageTabs
        label="Alerts"
        tabs={{ Open: undefined, Resolved: 'resolved', Rules: 'rules', Channels: 'channels' }}
        chosen={tab}
        counts={{ Rules: rules.data?.length, Channels: channels.data?.length }}
        onChoose={(value) =>
          void navigate({
            to: '/accounts/$account/alerts',
            params: { account },
            search: value ? { tab: value as NonNullable<typeof tab> } : {},
            replace: true,
          })
        }
      >
        {panel}
      </PageTabs>
      {editing ? (
        <RuleDialog
          account={account}
          rule={editing.rule}
          channels={channels.data ?? []}
          onClose={() => setEditing(null)}
        />
      ) : null}
      {step ? <ChannelDialogs open={step} onNext={setStep} /> : null}
    </>
  );
}
