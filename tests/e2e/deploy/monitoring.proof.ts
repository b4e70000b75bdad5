import { mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { AckPolicy, jetstream, jetstreamManager } from '@nats-io/jetstream';
import type { NatsConnection } from '@nats-io/transport-node';
import { expect, test } from '@playwright/test';
import { killBilling } from '../support/billing.ts';
import { addresses, home } from '../support/stack.ts';
import startStack from '../support/start-stack.ts';
import stopStack from '../support/stop-stack.ts';
import { listen, type Tenant, tenant } from '../support/tenants.ts';
import { nodeAddresses } from '../support/traffic.ts';
import { type CutOffNode, startCutOffNode } from './monitoring/cut-off-node.ts';
import { TraceReceiver } from './monitoring/otlp.ts';
import { dashboardQueries, metricsOf, Prometheus } from './monitoring/prometheus.ts';

const SERVICES = ['control-plane', 'account-service', 'billing'];
const PATIENT = { timeout: 120_000, intervals: [3000] };

interface LogLine {
  message: string;
  service: string;
  mdc?: { request_id?: string; trace_id?: string };
}

const folder = mkdtempSync(join(tmpdir(), 'penstock-monitoring-'));
const receiver = new TraceReceiver();
const prometheus = new Prometheus();
let cutOff: CutOffNode | undefined;
let shop: Tenant;
let client: NatsConnection | undefined;

/** Fails on a line that is not JSON, apart from the JVM's own warnings. */
function log(service: string): LogLine[] {
  return readFileSync(join(home(), 'logs', `${service}.log`), 'utf8')
    .split('\n')
    .slice(0, -1)
    .filter((line) => !line.startsWith('WARNING: '))
    .map((line) => JSON.parse(line) as LogLine);
}

function metricsUrl(service: string): string {
  return log(service).flatMap((line) => /^Metrics are at (\S+)/.exec(line.message)?.[1] ?? [])[0] ?? '';
}

function workerMetricsUrl(): string {
  const text = readFileSync(join(home(), 'logs', 'connectors.log'), 'utf8');
  return `http://127.0.0.1:${/metrics are on port (\d+)/.exec(text)?.[1] ?? ''}/q/metrics`;
}

/** Stores and acknowledges some messages, leaves some waiting, and asks each service for something. */
async function work(connection: NatsConnection): Promise<void> {
  const js = jetstream(connection);
  for (let i = 0; i < 50; i++) await js.publish('orders.new', 'x'.repeat(500));
  for await (const message of await (await js.consumers.get('ORDERS', 'packing')).fetch({ max_messages: 20 })) {
    message.ack();
  }
  await shop.call('GET', `/accounts/${shop.account}/streams`);
}

/** Those without series. A store on overlayfs or tmpfs has no block device, which shows as the major number 0. */
async function missing(expressions: string[]): Promise<string[]> {
  const hasDevice = (statSync(home()).dev & 0xfff00) !== 0;
  return prometheus.empty(expressions.filter((one) => hasDevice || !/penstock_disk_(operation|transferred)/.test(one)));
}

async function stateOf(alert: string): Promise<string | undefined> {
  return (await prometheus.rules()).find((rule) => rule.name === alert)?.state;
}

test.describe.configure({ mode: 'serial' });

test.beforeAll(async ({ browser }) => {
  test.setTimeout(900_000);
  Object.assign(process.env, {
    PENSTOCK_METRICS_PORT: '0',
    PENSTOCK_LOG_JSON: 'true',
    PENSTOCK_LOG_REQUESTS: 'all',
    PENSTOCK_TRACES_ENDPOINT: await receiver.start(),
  });
  startStack();
  cutOff = await startCutOffNode(join(folder, 'node'));
  await prometheus.start(join(folder, 'prometheus'), {
    'penstock-broker': nodeAddresses().map((node) => `${node.monitor}/metrics`),
    'penstock-connectors': [workerMetricsUrl()],
    'cut-off-node': [cutOff.metrics],
    ...Object.fromEntries(SERVICES.map((service) => [`penstock-${service}`, [metricsUrl(service)]])),
  });
  shop = await tenant(browser, 'shop');
  client = await shop.connect();
  const manager = await jetstreamManager(client, { timeout: 60_000 });
  await manager.streams.add({ name: 'ORDERS', subjects: ['orders.>'], num_replicas: 3, max_bytes: 10_000_000 });
  await manager.consumers.add('ORDERS', { durable_name: 'packing', ack_policy: AckPolicy.Explicit });
  await listen(client, 'orders.>');
});

test.afterAll(async () => {
  test.setTimeout(300_000);
  await client?.close();
  await prometheus.stop();
  cutOff?.stop();
  receiver.stop();
  stopStack();
  rmSync(folder, { recursive: true });
});

test('every dashboard query returns series', async () => {
  const queries = dashboardQueries();
  expect(queries.length).toBeGreaterThan(50);
  await expect(async () => {
    if (client) await work(client);
    expect(await missing(queries)).toEqual([]);
  }).toPass(PATIENT);
});

test('every rule is evaluated, and every metric that it names exists', async () => {
  const rules = await prometheus.rules();
  const metrics = [...new Set(rules.flatMap((rule) => metricsOf(rule.query)))];
  expect(rules.filter((rule) => rule.health !== 'ok' || metricsOf(rule.query).length === 0)).toEqual([]);
  // A healthy node has no sample of this metric.
  expect(await missing(metrics.filter((name) => name !== 'penstock_replica_unhealthy'))).toEqual([]);
  await expect.poll(() => prometheus.query('min(up) * min(penstock_metrics_source_up)'), PATIENT).toEqual([1]);
});

test('the public port serves no metrics, and the metrics port nothing else but health', async () => {
  const metrics = metricsUrl('control-plane');
  expect((await fetch(`${addresses().console}/q/metrics`)).status).toBe(404);
  expect((await fetch(new URL('/v1/me', metrics))).status).toBe(404);
  expect((await fetch(new URL('/q/health/ready', metrics))).status).toBe(200);
  expect(await (await fetch(metrics)).text()).not.toContain(shop.account);
});

for (const service of ['account-service', 'billing']) {
  test(`one request has one id and one trace in the control plane and ${service}`, async () => {
    const { organization_id: org } = await shop.call<{ organization_id: string }>('GET', `/accounts/${shop.account}`);
    const path = service === 'billing' ? `/orgs/${org}/subscription` : `/accounts/${shop.account}/revocations`;
    const foreignTrace = '0af7651916cd43dd8448eb211c80319c';
    const answer = await shop.page.request.get(`${addresses().api}${path}`, {
      headers: { traceparent: `00-${foreignTrace}-b7ad6b7169203331-01` },
    });
    expect(answer.status()).toBe(200);
    const id = answer.headers()['x-request-id'];
    const served = (name: string) =>
      receiver.spans.find((span) => span.service === `penstock-${name}` && span.attributes['request.id'] === id);

    await expect(() => {
      const call = receiver.spans.find((span) => span.id === served(service)?.parent);
      const trace = served('control-plane')?.trace;
      expect(trace).toMatch(/^[0-9a-f]{32}$/);
      expect(trace).not.toBe(foreignTrace);
      expect(call).toMatchObject({ trace, parent: served('control-plane')?.id });
      expect(served(service)?.trace).toBe(trace);
      for (const name of ['control-plane', service]) {
        const line = log(name).find((one) => one.mdc?.request_id === id);
        expect(line).toMatchObject({ service: `penstock-${name}`, mdc: { trace_id: trace } });
      }
    }).toPass(PATIENT);
  });
}

test('traces of sign-up and issuing hold no secret and nothing about the tenant', () => {
  expect(receiver.spans.map((span) => span.name).join()).toMatch(/signup.*credentials/);
  const [jwt = '', seed = ''] = readFileSync(shop.creds, 'utf8').match(/^(eyJ|SU)\S+/gm) ?? [];
  for (const secret of [jwt, seed, shop.who.email, shop.who.password, shop.account, 'code=']) {
    expect(receiver.raw).not.toContain(secret);
  }
});

test('alerts notice real faults', async () => {
  expect(await stateOf('PenstockServiceDown')).toBe('inactive');
  killBilling();
  for (const alert of [
    'ServiceDown',
    'CertificateExpires',
    'AuthorityExpiresSoon',
    'RegionUnreachable',
    'BackupTooOld',
  ]) {
    await expect.poll(() => stateOf(`Penstock${alert}`), { ...PATIENT, message: alert }).toMatch(/pending|firing/);
  }
});
