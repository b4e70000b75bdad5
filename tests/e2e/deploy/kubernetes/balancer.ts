// HAProxy as a cloud's load balancer: it forwards to each Service's node ports, and learns of pods only by health checks.
import { writeFileSync } from 'node:fs';
import { expect } from '@playwright/test';
import { Repeater } from '../../support/repeater.ts';
import { api, CORE, list, ZONES } from './cluster.ts';
import { daemon, inHome, killDaemon, recall } from './machine.ts';
import { addressOf, BALANCER, PUBLIC } from './network.ts';
import type { Service } from './objects.ts';

const STATS = '127.0.0.1:8404';

/** Runs HAProxy with these sections, and starts it anew if they have changed. */
export async function haproxy(name: string, sections: string[]): Promise<void> {
  const config = [
    ...['global', 'maxconn 1000', 'nbthread 1', 'log stdout format iso local0 notice'],
    // A retry would hide a refused connection.
    ...['defaults', 'mode tcp', 'log global', 'balance roundrobin', 'retries 0'],
    ...['timeout connect 5s', 'timeout client 10m', 'timeout server 10m', ...sections, ''],
  ].join('\n');
  if (recall(`${name}.cfg`) !== config) {
    await killDaemon(name);
    writeFileSync(inHome(`${name}.cfg`), config);
  }
  daemon(name, ['haproxy', '-db', '-f', inHome(`${name}.cfg`)]);
}

/** Serves the Services of the type LoadBalancer, as a cloud's controller does. */
export function followServices(): Repeater {
  return new Repeater(async () => {
    const services = (await list<Service>(`${CORE}/services`)).filter(({ spec }) => spec.type === 'LoadBalancer');
    if (services.length === 0) return;
    await haproxy('balancer', [
      'listen stats',
      'mode http',
      `bind ${STATS}`,
      'stats uri /',
      ...services.flatMap(listeners),
    ]);
    for (const { metadata } of services.filter(({ status }) => !status.loadBalancer.ingress)) {
      const loadBalancer = { ingress: [{ ip: PUBLIC, ipMode: 'Proxy' }] };
      await api('PATCH', `${CORE}/services/${metadata.name}/status`, { status: { loadBalancer } });
    }
  }, 5000);
}

/** Waits until the balancer sends to all three brokers, and has a Node for every other Service. */
export async function untilBalanced(): Promise<void> {
  const stats = async () => (await fetch(`http://${STATS}/;csv`)).text();
  await expect.poll(stats).not.toMatch(/(-4222,|,BACKEND,).*,DOWN/);
}

function listeners({ metadata, spec }: Service): string[] {
  return spec.ports.flatMap(({ port, nodePort }) => [
    `listen ${metadata.name}-${port}`,
    `bind ${PUBLIC}:${port}`,
    'option httpchk GET /healthz',
    `default-server check port ${spec.healthCheckNodePort} inter 5s fall 2 rise 2 source ${BALANCER} send-proxy-v2`,
    ...ZONES.map((zone) => `server ${zone} ${addressOf(zone)}:${nodePort}`),
  ]);
}
