import { api, body, dryBody } from '../api/client';
import type { ConsumerSummary } from '../api/health';
import type { Consumer } from '../api/types';
import { useDenied } from '../frame/permissions';
import { connectorIdOf } from '../frame/ReadableName';
import { count, dateTime } from '../lib/format';
import { usePrefs } from '../lib/prefs';
import { removalFigures, removalOf } from '../lib/removal';
import { type BulkAction, type Plan, requireSame } from '../ui/selection/action';

const STREAM = '/v1/accounts/{account}/streams/{stream}';
const CONSUMER = `${STREAM}/consumers/{consumer}` as const;

type Path = Record<'account' | 'stream' | 'consumer', string>;
type Planner = (consumer: Consumer, path: Path, selected: readonly ConsumerSummary[]) => Plan | string | Promise<Plan>;

const read = async (path: Path) => body(await api.GET(CONSUMER, { params: { path } }));

const backlog = (of: Pick<Consumer, 'num_pending' | 'num_ack_pending'>) =>
  `${count(of.num_pending)} not yet delivered, ${count(of.num_ack_pending)} unacknowledged.`;

const planDeletion: Planner = async (consumer, path, selected) => {
  const params = { path, header: { 'If-Match': consumer.etag } };
  const dryRun = dryBody(await api.DELETE(CONSUMER, { params: { ...params, query: { dry_run: true } } }));
  const removal = removalOf(dryRun);
  // A dry run assumes that the stream's other consumers stay.
  const removesMore =
    selected.filter((row) => row.stream_name === path.stream).length > 1 &&
    body(await api.GET(STREAM, { params: { path } })).retention === 'interest';
  return {
    impact: [
      backlog(dryRun.affected),
      removal && `Removes ${removalFigures(removal).figure} of the stored messages.`,
      removesMore && 'The stream loses every message that only the deleted consumers wait for, up to all of these.',
    ]
      .filter(Boolean)
      .join(' '),
    managed: Boolean(consumer.managed_fields?.length),
    dependents: /^JS_(MIRROR|SRC)_/.test(consumer.name) ? [{ name: 'a mirror or source' }] : [],
    run: () => api.DELETE(CONSUMER, { params }).then(() => 'Deleted.'),
  };
};

export function useConsumerActions(account: string): BulkAction<ConsumerSummary>[] {
  const denied = useDenied('consumers:write');
  const { zone } = usePrefs();
  const checkWith = (plan: Planner) => async (row: ConsumerSummary, selected: readonly ConsumerSummary[]) => {
    if (connectorIdOf(row.name)) return 'It was made for a connector. Open it to see which.';
    const path = { account, stream: row.stream_name, consumer: row.name };
    const consumer = await read(path);
    return consumer.standby ? 'It is a standby. Change it on the live stream.' : plan(consumer, path, selected);
  };
  return [
    {
      verb: 'Pause',
      kind: 'timed',
      denied,
      consequence: 'Clients stay connected and get nothing. The streams go on filling, up to their limits.',
      check: checkWith((consumer, path) =>
        consumer.paused
          ? 'It is already paused.'
          : {
              impact: backlog(consumer),
              run: async (until) => {
                requireSame(consumer, await read(path));
                await api.POST(`${CONSUMER}/actions/pause`, { params: { path }, body: { pause_until: until } });
                return `Paused until ${dateTime(until, zone)}.`;
              },
            },
      ),
    },
    {
      verb: 'Resume',
      kind: 'plain',
      denied,
      consequence: 'Delivery continues where it stopped.',
      check: checkWith((consumer, path) =>
        consumer.paused
          ? {
              impact: backlog(consumer),
              run: async () => {
                requireSame(consumer, await read(path));
                await api.POST(`${CONSUMER}/actions/resume`, { params: { path } });
                return 'Resumed.';
              },
            }
          : 'It is not paused.',
      ),
    },
    {
      verb: 'Delete',
      kind: 'destructive',
      denied,
      consequence: 'Their positions are forgotten, and their pulls end. There is no undo.',
      check: checkWith(planDeletion),
    },
  ];
}
