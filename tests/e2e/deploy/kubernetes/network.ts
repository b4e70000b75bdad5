// Three zones on one bridge, names in a hosts file, and HAProxy as both load balancer and stand-in for kube-proxy.
import { readFileSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { CORE, list, NAMESPACE, OUTSIDE, pods, SERVICE_RANGE, zoneOf, ZONES } from './cluster.ts';
import { certificate, daemon, inHome, once, run, sh } from './machine.ts';
import { type Pod, portOf, selects, type Service } from './objects.ts';

export const HOSTS = {
  console: 'console.penstock.test',
  nats: 'nats.penstock.test',
  keycloak: 'login.penstock.test',
  database: 'db.penstock.test',
  mail: 'mail.penstock.test',
};
/** Where tenants reach the load balancer, where they come from, and where the balancer comes from. */
export const PUBLIC = '192.0.2.10';
export const TENANT = '192.0.2.77';
export const BALANCER = '10.77.0.2';
export const SMTP_PORT = 1025;

export function addressOf(zone: string): string {
  return `10.77.0.${11 + ZONES.indexOf(zone)}`;
}

export function serviceHost(name: string): string {
  return `${name}.${NAMESPACE}.svc.cluster.local`;
}

export function makeZones(): Promise<void> {
  return once('zones', () => {
    for (const zone of ZONES) {
      sh(`ip netns add ${zone}`);
      sh(`ip link add ${zone} master zones up type veth peer name eth0 netns ${zone}`);
      sh(`ip -n ${zone} address add ${addressOf(zone)}/24 dev eth0`);
      for (const device of ['lo', 'eth0']) sh(`ip -n ${zone} link set ${device} up`);
      sh(`ip -n ${zone} route add default via ${OUTSIDE}`);
    }
    sh(`ip address add ${BALANCER}/24 dev zones`);
    sh(`ip address add ${TENANT}/32 dev lo`);
    sh(`ip route add local ${PUBLIC}/32 dev lo src ${TENANT}`);
    sh(`ip route add local ${SERVICE_RANGE} dev lo`);
    writeHosts([]);
  });
}

export function cutOff(zone: string): void {
  const chains = ['input', 'output'].map(
    (hook) => `chain ${hook} { type filter hook ${hook} priority 0; policy drop; }`,
  );
  run('ip', ['netns', 'exec', zone, 'nft', '-f', '-'], `table inet cut {\n${chains.join('\n')}\n}\n`);
}

export function reconnect(zone: string): void {
  sh(`ip netns exec ${zone} nft delete table inet cut`);
}

function writeHosts(more: string[]): void {
  const lines = [
    `127.0.0.1 localhost ${hostname()}`,
    `${PUBLIC} ${HOSTS.console} ${HOSTS.nats}`,
    `${OUTSIDE} ${HOSTS.keycloak} ${HOSTS.database} ${HOSTS.mail}`,
    ...more,
  ];
  writeFileSync(inHome('hosts'), `${lines.join('\n')}\n`);
}

/** Gives the release's Services and pods their names and addresses, once the pods are bound. */
export async function routeServices(): Promise<void> {
  const all = await pods();
  const services = (await list<Service>(`${CORE}/services`)).filter((service) => service.spec.clusterIP !== 'None');
  writeHosts([
    ...services.map((service) => `${service.spec.clusterIP} ${serviceHost(service.metadata.name)}`),
    ...all.map((pod) => {
      const { hostname: name, subdomain } = pod.spec;
      return `${addressOf(zoneOf(pod))} ${subdomain ? `${name}.${serviceHost(subdomain)} ` : ''}${pod.metadata.name}`;
    }),
  ]);
  const { cert, key } = certificate('mail', [HOSTS.mail]);
  writeFileSync(inHome('mail.pem'), readFileSync(cert, 'utf8') + readFileSync(key, 'utf8'));
  const lines = [
    ...['global', 'maxconn 1000', 'nbthread 1', 'log stdout format raw local0 notice'],
    ...['defaults', 'mode tcp', 'log global', 'balance roundrobin', 'option redispatch 1'],
    ...['timeout connect 2s', 'timeout check 15s', 'timeout client 10m', 'timeout server 10m'],
    ...['listen mail', `bind ${OUTSIDE}:465 ssl crt ${inHome('mail.pem')}`, `server sink 127.0.0.1:${SMTP_PORT}`],
    ...services.flatMap((service) =>
      listener(
        service,
        all.filter((pod) => selects(service.spec.selector, pod)),
      ),
    ),
  ];
  writeFileSync(inHome('haproxy.cfg'), `${lines.join('\n')}\n`);
  daemon('haproxy', ['haproxy', '-db', '-f', inHome('haproxy.cfg')]);
}

/**
 * Both kinds of Service take the pods that pass their readiness probe. A load balancer sends the PROXY header and closes
 * its connections to a lost pod; behind a cluster address they hang, as they do with kube-proxy.
 */
function listener({ metadata, spec }: Service, backends: Pod[]): string[] {
  const balanced = spec.type === 'LoadBalancer';
  const probe = backends[0]?.spec.containers[0].readinessProbe?.httpGet;
  if (!probe) throw new Error(`the Service ${metadata.name} selects no pod with a readiness probe`);
  return spec.ports.flatMap(({ port, targetPort }) => [
    `listen ${metadata.name}-${port}`,
    `bind ${balanced ? PUBLIC : spec.clusterIP}:${port}`,
    `option httpchk GET ${probe.path}`,
    ...backends.map((pod) =>
      [
        `server ${zoneOf(pod)} ${addressOf(zoneOf(pod))}:${portOf(pod, targetPort)}`,
        `check port ${portOf(pod, probe.port)} check-ssl verify none inter 3s fastinter 1s rise 1 fall 2`,
        balanced ? `source ${BALANCER} send-proxy-v2 on-marked-down shutdown-sessions` : '',
      ].join(' '),
    ),
  ]);
}
