// The names and addresses of the test cluster. None of them leads out of its namespaces.
import { writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { NAMESPACE, OUTSIDE, SERVICE_RANGE, ZONES } from './cluster.ts';
import { inHome, once, sh } from './machine.ts';

export const HOSTS = {
  console: 'console.penstock.test',
  nats: 'nats.penstock.test',
  keycloak: 'login.penstock.test',
  database: 'db.penstock.test',
  mail: 'mail.penstock.test',
  webhook: 'hook.penstock.test',
  registry: 'registry.example.com',
};
/** Where tenants reach the load balancer, where they come from, and where the balancer comes from. */
export const PUBLIC = '192.0.2.10';
export const TENANT = '192.0.2.77';
export const BALANCER = '10.77.0.2';
/** The one private address that connectors may reach. */
export const WEBHOOK = '10.77.0.3';
export const DNS = '10.96.0.10';
export const POD_RANGE = '10.244.0.0/16';
export const HOST_LINES = [
  `${PUBLIC} ${HOSTS.console} ${HOSTS.nats}`,
  `${OUTSIDE} ${HOSTS.keycloak} ${HOSTS.database} ${HOSTS.mail} ${HOSTS.registry}`,
  `${WEBHOOK} ${HOSTS.webhook}`,
];

export function addressOf(zone: string): string {
  return `10.77.0.${11 + ZONES.indexOf(zone)}`;
}

export function podRangeOf(zone: string): string {
  return `10.244.${1 + ZONES.indexOf(zone)}.0/24`;
}

export function serviceHost(name: string): string {
  return `${name}.${NAMESPACE}.svc.cluster.local`;
}

export function makeNetwork(): Promise<void> {
  return once('network', () => {
    for (const address of [BALANCER, WEBHOOK]) sh(`ip address add ${address}/24 dev zones`);
    sh(`ip address add ${TENANT}/32 dev lo`);
    sh(`ip route add local ${PUBLIC}/32 dev lo src ${TENANT}`);
    for (const zone of ZONES) sh(`ip route add ${podRangeOf(zone)} via ${addressOf(zone)}`);
    writeFileSync(inHome('hosts'), [`127.0.0.1 localhost ${hostname()}`, ...HOST_LINES, ''].join('\n'));
  });
}

/** Makes the network namespace of a zone's Node, on the bridge. */
export function plugIn(zone: string): void {
  const hardware = `02:00:00:00:01:0${ZONES.indexOf(zone)}`;
  sh(`ip netns add ${zone}`);
  sh(`ip link add ${zone} master zones up type veth peer name eth0 address ${hardware} netns ${zone}`);
  sh(`ip -n ${zone} address add ${addressOf(zone)}/24 dev eth0`);
  for (const device of ['lo', 'eth0']) sh(`ip -n ${zone} link set ${device} up`);
  for (const range of [PUBLIC, SERVICE_RANGE]) sh(`ip -n ${zone} route add ${range} via ${OUTSIDE}`);
  for (const other of ZONES) {
    if (other !== zone) sh(`ip -n ${zone} route add ${podRangeOf(other)} via ${addressOf(other)}`);
  }
}

export function unplug(zone: string): void {
  sh(`ip link delete ${zone}`);
  sh(`ip netns delete ${zone}`);
}
