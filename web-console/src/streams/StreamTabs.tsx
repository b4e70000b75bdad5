import { useNavigate } from '@tanstack/react-router';
import { lazy, Suspense, useId } from 'react';
import type { Stream } from '../api/types';
import type { Publishing } from '../messages/PublishDialog';
import type { StreamSearch } from '../messages/search';
import { TabList } from '../ui/Code';
import { Views } from '../ui/Field';
import { MessagesTab } from './MessagesTab';

// Only the messages fit into the first route's budget.
const RelationsTab = lazy(async () => ({ default: (await import('./Relations')).RelationsTab }));
const BindingsTab = lazy(async () => ({ default: (await import('../schemas/BindingsTab')).BindingsTab }));
const CountersTab = lazy(async () => ({ default: (await import('../schedules/CountersTab')).CountersTab }));
const SchedulesTab = lazy(async () => ({ default: (await import('../schedules/SchedulesTab')).SchedulesTab }));
const ConfigTab = lazy(async () => ({ default: (await import('./ConfigTab')).ConfigTab }));
const ConsumersTab = lazy(async () => ({ default: (await import('./ConsumersTab')).ConsumersTab }));
const HistoryTab = lazy(async () => ({ default: (await import('./HistoryTab')).HistoryTab }));
const SharingTab = lazy(async () => ({ default: (await import('./SharingTab')).SharingTab }));
const SnapshotsTab = lazy(async () => ({ default: (await import('../snapshots/SnapshotsTab')).SnapshotsTab }));
const SubjectsTab = lazy(async () => ({ default: (await import('./SubjectsTab')).SubjectsTab }));
const StreamCharts = lazy(async () => ({ default: (await import('../history/StreamCharts')).StreamCharts }));

type View = NonNullable<StreamSearch['tab']> | 'messages';

/** The address names a view. A tab opens on its first one. */
const VIEWS: readonly { tab: string; value: View; label: string; needs?: keyof Stream }[] = [
  { tab: 'Messages', value: 'messages', label: 'Messages' },
  { tab: 'Consumers', value: 'consumers', label: 'Consumers' },
  { tab: 'Subjects', value: 'subjects', label: 'All' },
  { tab: 'Subjects', value: 'schedules', label: 'Schedules', needs: 'allow_msg_schedules' },
  { tab: 'Subjects', value: 'counters', label: 'Counters', needs: 'allow_msg_counter' },
  { tab: 'Relations', value: 'relations', label: 'In and out' },
  { tab: 'Relations', value: 'sharing', label: 'Sharing' },
  { tab: 'Metrics', value: 'metrics', label: 'Metrics' },
  { tab: 'Snapshots', value: 'snapshots', label: 'Snapshots' },
  { tab: 'Config', value: 'config', label: 'Settings' },
  { tab: 'Config', value: 'schemas', label: 'Schemas' },
  { tab: 'Config', value: 'history', label: 'History' },
];
const TABS = [...new Set(VIEWS.map(({ tab }) => tab))];

interface Props {
  stream: Stream;
  search: StreamSearch;
  onPublish: (what: Publishing) => void;
}

export function StreamTabs({ stream, search, onPublish }: Props) {
  const { account_id: account, name, state } = stream;
  const id = useId();
  const navigate = useNavigate();
  const offered = VIEWS.filter(({ needs }) => !needs || stream[needs]);
  const { tab = 'Messages', value: view = 'messages' } = offered.find(({ value }) => value === search.tab) ?? {};
  const views = offered.filter((entry) => entry.tab === tab);
  const show = (next: View | undefined) =>
    void navigate({
      to: '/accounts/$account/streams/$stream',
      params: { account, stream: name },
      search: next === 'messages' ? {} : { tab: next },
      replace: true,
      resetScroll: false,
    });
  return (
    <>
      <TabList
        id={id}
        label={`Parts of ${name}`}
        names={TABS}
        chosen={tab}
        counts={{ Consumers: state.consumer_count || undefined, Subjects: Number(state.num_subjects) || undefined }}
        onChoose={(next) => show(offered.find((entry) => entry.tab === next)?.value)}
      />
      <div role="tabpanel" style={{ paddingBottom: 22 }} id={`${id}-panel`} aria-labelledby={`${id}-${tab}`}>
        {views.length > 1 ? (
          <Views className="tab-views" label={`Parts of ${tab}`} value={view} options={views} onChange={show} />
        ) : null}
        {view === 'messages' ? (
          <MessagesTab account={account} stream={stream} search={search} onPublish={onPublish} />
        ) : null}
        <Suspense>
          {view === 'consumers' ? <ConsumersTab account={account} stream={stream} /> : null}
          {view === 'relations' ? <RelationsTab stream={stream} /> : null}
          {view === 'metrics' ? <StreamCharts accountId={account} stream={name} /> : null}
          {view === 'subjects' ? <SubjectsTab account={account} stream={stream} /> : null}
          {view === 'schemas' ? <BindingsTab stream={stream} /> : null}
          {view === 'schedules' ? <SchedulesTab stream={stream} /> : null}
          {view === 'counters' ? <CountersTab stream={stream} /> : null}
          {view === 'sharing' ? <SharingTab account={account} stream={stream} /> : null}
          {view === 'snapshots' ? <SnapshotsTab stream={stream} /> : null}
          {view === 'config' ? <ConfigTab account={account} stream={stream} /> : null}
          {view === 'history' ? <HistoryTab account={account} stream={stream} /> : null}
        </Suspense>
      </div>
    </>
  );
}
