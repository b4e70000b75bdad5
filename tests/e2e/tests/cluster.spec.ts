import { duringFault, takesEffect } from '../support/faults.ts';
import { node } from '../support/stack.ts';
import { apiTenant, expect, test } from '../support/tenants.ts';

test.describe.configure({ mode: 'serial' });

interface Finding {
  kind: string;
  severity: string;
  target: { name: string };
}

interface Seen {
  nodes: { name: string; zone: string; state: string }[];
  groups: { streams: string[]; margin: number | null; cluster: { leader: string | null } | null }[];
}

test('the margin of a stream goes down with each node that is lost and comes back with them', async ({ owner, browser }) => {
  test.setTimeout(600_000);
  await owner.call('POST', `/accounts/${owner.account}/streams`, { name: 'SAFE', subjects: ['safe.>'], num_replicas: 3 });
  for (let i = 0; i < 3; i++) await owner.store('safe.a', `message ${i}`);
  const page = await owner.goto('/cluster');
  const row = page.getByRole('row', { name: /SAFE/ });
  await expect(row).toContainText('3/3 in sync', { timeout: 120_000 });
  await expect(page.getByText(/3 nodes in 3 zones/)).toBeVisible();

  // Not the one the CLI goes to.
  const before = await owner.call<Seen>('GET', `/accounts/${owner.account}/cluster`);
  const [first, second, lost] = before.nodes.map((entry) => entry.name).sort() as [string, string, string];
  const streams = `/accounts/${owner.account}/streams`;
  const zone = before.nodes.find((entry) => entry.name === lost)?.zone;
  await owner.call('POST', streams, { name: 'ALONE', subjects: ['alone.>'], num_replicas: 1, placement: { tags: [`az:${zone}`] } });
  // Another tenant has a stream of two replicas on the nodes that will be lost.
  const neighbour = await apiTenant(browser, 'neighbour');
  const { project_id: project } = await neighbour.call<{ project_id: string }>('GET', `/accounts/${neighbour.account}`);
  await neighbour.call('PATCH', `/projects/${project}`, { min_replicas: 1 });
  await expect.poll(() => neighbour.call('GET', `/accounts/${neighbour.account}`)).toMatchObject({ sync: { state: 'synced' } });
  const tags = [`!az:${before.nodes.find((entry) => entry.name === first)?.zone}`];
  await neighbour.call('POST', `/accounts/${neighbour.account}/streams`, { name: 'PAIR', subjects: ['pair'], num_replicas: 2, placement: { tags } });
  await neighbour.store('pair', 'kept');
  const pair = JSON.parse(await neighbour.must('stream', 'info', 'PAIR', '--json')) as { cluster: { leader: string; replicas: { name: string }[] } };
  expect([pair.cluster.leader, ...pair.cluster.replicas.map(({ name }) => name)].sort()).toEqual([second, lost]);
  const advice = async () => {
    await owner.call('POST', `/accounts/${owner.account}/advisor/actions/check`);
    const { data } = await owner.call<{ data: Finding[] }>('GET', `/accounts/${owner.account}/findings?page[size]=500`);
    return data.find((one) => one.kind === 'no_replica_to_spare' && one.target.name === 'SAFE')?.severity;
  };
  node('kill', lost);
  try {
    await expect(page.getByRole('listitem').filter({ hasText: lost })).toContainText('offline', { timeout: 120_000 });
    await expect(row.getByText('2/3 in sync', { exact: true })).toBeVisible({ timeout: 120_000 });
    await expect(page.getByText(/One more failure stops writes to/)).toBeVisible();
    await expect.poll(advice, { timeout: 120_000 }).toBe('critical');
    await duringFault(async () => expect((await owner.nats('req', 'safe.a', 'with two nodes')).output).toContain('"stream":"SAFE"'));

    await expect(() => expect(owner.call('GET', streams)).rejects.toThrow(/ALONE has no leader/)).toPass({ timeout: 120_000 });
    await owner.goto('/streams');
    await expect(page.getByRole('row', { name: /ALONE/ })).toContainText('offline');
    await expect(row).toHaveCount(1);

    node('isolate', second);
    await expect(row).toContainText('no quorum', { timeout: 120_000 });
    await owner.goto('/cluster');
    await expect(page.getByText(/streams cannot be written/)).toBeVisible();
    await expect(page.getByRole('listitem').filter({ hasText: second })).toContainText('offline');
    await expect(page.getByText(/3 nodes in 3 zones/)).toBeVisible();
    await owner.goto('/streams/SAFE');
    await expect(page.getByText('No quorum', { exact: true }).first()).toBeVisible({ timeout: 120_000 });
    await expect(owner.call('PATCH', `/accounts/${owner.account}/streams/SAFE`, { description: 'late' })).rejects.toThrow(/has no quorum/);

    // PAIR cannot elect a leader yet, which must not keep the restarted node from serving the other streams.
    node('start', lost);
    await duringFault(() => owner.store('safe.a', 'with the restarted node'));
  } finally {
    node('start', second);
    node('start', lost);
  }
  await owner.goto('/cluster');
  await expect(page.getByRole('listitem').filter({ hasText: lost })).toContainText('serving', { timeout: 120_000 });
  await expect(row).toContainText('3/3 in sync', { timeout: 120_000 });
  await expect(page.getByText(/One more failure stops writes to/)).toBeHidden();
  await expect.poll(advice, { timeout: 120_000 }).toBeUndefined();
  await expect(page.getByText(/cannot be written/)).toBeHidden();
  await owner.must('stream', 'rm', 'ALONE', '--force');
  expect(await neighbour.must('stream', 'get', 'PAIR', '1')).toContain('kept');
  await neighbour.must('stream', 'rm', 'PAIR', '--force');
  await neighbour.context.close();
});

test('a client that names no number of replicas gets the minimum of the project, or three in production', async ({ owner }) => {
  const { project_id: project } = await owner.call<{ project_id: string }>('GET', `/accounts/${owner.account}`);
  const client = await owner.connect();
  const replicasOfNew = async () => {
    const made = await client.request('$JS.API.STREAM.CREATE.PLAIN', JSON.stringify({ name: 'PLAIN' }), { timeout: 30_000 });
    await client.request('$JS.API.STREAM.DELETE.PLAIN', '', { timeout: 30_000 });
    const { cluster } = made.json<{ cluster?: { replicas?: unknown[] } }>();
    return cluster ? String((cluster.replicas?.length ?? 0) + 1) : made.string();
  };
  expect(await replicasOfNew()).toBe('3');
  try {
    const page = await owner.goto('/settings');
    await page.getByRole('button', { name: 'Change minimum' }).click();
    await page.getByRole('dialog').getByRole('radio', { name: '1 replica' }).click();
    await page.getByRole('dialog').getByRole('button', { name: 'Change minimum' }).click();
    await takesEffect(replicasOfNew, /^3$/, /^1$/);
    await owner.call('PATCH', `/projects/${project}`, { environment: 'production' });
    await takesEffect(replicasOfNew, /^1$/, /^3$/);
  } finally {
    await owner.call('PATCH', `/projects/${project}`, { environment: 'development', min_replicas: 3 });
  }
  await client.close();
});
