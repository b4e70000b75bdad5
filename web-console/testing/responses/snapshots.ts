import { ACCOUNT, added, page, routes } from '../call';
import { DAY, idOf, IDS, iso } from '../ids';

const AT = '2026-11-30T09:00:00Z';

export const SNAPSHOT = {
  id: idOf('snap', '1'),
  account_id: IDS.account,
  stream: 'ORDERS',
  description: 'Before the migration',
  include_consumers: true,
  scheduled: false,
  state: 'ready',
  error: null,
  messages: '48210',
  consumers: 2,
  stream_bytes: 31_457_280,
  stored_bytes: 9_437_184,
  restore: null,
  created_at: AT,
  taken_at: AT,
  etag: '"1"',
};

export const snapshotsRoutes = [
  routes(ACCOUNT, {
    'GET /snapshots': ({ state }) => page(state.streams.size ? [SNAPSHOT] : []),
    'GET /data/summary': ({ state }) => ({
      streams: state.streams.size,
      consumers: 2,
      messages: SNAPSHOT.messages,
      bytes: SNAPSHOT.stream_bytes,
      left_out: [{ name: 'OLD_ORDERS', reason: 'It is deleted. Restore it to export it.' }],
      warning: "Up to 5.74 GB of it counts as egress, because this month's REST transfers do not suffice.",
    }),
    'GET /snapshot-schedules': ({ state }) => page(state.snapshotSchedules),
    'POST /snapshot-schedules': ({ state, body, now }) =>
      added(state.snapshotSchedules, {
        account_id: IDS.account,
        start_at: null,
        include_consumers: true,
        next_at: iso(now + DAY),
        last_snapshot: { ...SNAPSHOT, scheduled: true, state: 'failed', error: 'There is no room.' },
        created_at: iso(now),
        etag: '"1"',
        ...body,
      }),
  }),
];
