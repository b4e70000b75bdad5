import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import pg from 'pg';
import { home } from './stack.ts';

const read = <T>(file: string): T => JSON.parse(readFileSync(join(home(), file), 'utf8')) as T;

/** Copies the minutes that were recorded of an account to one hour earlier, in the stack's database. */
export async function repeatAnHourEarlier(org: string, account: string): Promise<void> {
  const database = new pg.Client({
    host: '127.0.0.1',
    port: read<{ ports: { postgres: number } }>('state.json').ports.postgres,
    database: 'control_plane',
    user: 'control_plane_app',
    password: read<{ controlAppDatabase: string }>('secrets.json').controlAppDatabase,
  });
  await database.connect();
  try {
    await database.query("select set_config('app.org_id', $1, false)", [org]);
    await database.query(
      `insert into control_plane.history_bucket (series_id, starts_at, step_seconds, repeats, org_id, means, peaks, seconds)
         select series_id, starts_at - interval '1 hour', step_seconds, repeats, org_id, means, peaks, seconds
         from control_plane.history_bucket
         where step_seconds = 60 and series_id in (select id from control_plane.history_series where account_id = $1)
       on conflict do nothing`,
      [account],
    );
  } finally {
    await database.end();
  }
}
