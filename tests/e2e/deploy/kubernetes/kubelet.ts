// Stands in for the kubelets: runs the pods that the scheduler has bound, and reports their state.
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { get } from 'node:https';
import { expect } from '@playwright/test';
import { forget, pods, report, zoneOf } from './cluster.ts';
import { RuncContainer } from './containers.ts';
import { inHome, once } from './machine.ts';
import { addressOf, cutOff, reconnect } from './network.ts';
import { component, isReady, type Pod, portOf, type Probe } from './objects.ts';
import { syncVolumes } from './volumes.ts';

/** On a busy machine a start can miss a time-out, such as that of its first connection to the database. */
const MAX_STARTS = 3;
const failedStarts: string[] = [];

export function containersOf(pod: Pod): RuncContainer[] {
  return [...(pod.spec.initContainers ?? []), ...pod.spec.containers].map((spec) => new RuncContainer(pod, spec));
}

export function mainContainer(pod: Pod): RuncContainer {
  return new RuncContainer(pod, pod.spec.containers[0]);
}

/** An HTTPS request to a pod. Like a kubelet's probe, it checks no certificate. Status 0 means no answer. */
export function ask(pod: Pod, port: string | number, path: string): Promise<{ status: number; body: string }> {
  const options = { host: addressOf(zoneOf(pod)), port: portOf(pod, port), path, rejectUnauthorized: false };
  return new Promise((resolve) => {
    get({ ...options, signal: AbortSignal.timeout(20_000) }, (response) => {
      let body = '';
      response.on('data', (chunk: Buffer) => (body += chunk.toString()));
      response.on('close', () => resolve({ status: response.statusCode ?? 0, body }));
    }).on('error', () => resolve({ status: 0, body: '' }));
  });
}

export async function passes(pod: Pod, probe: Probe | undefined): Promise<boolean> {
  return probe?.httpGet.scheme === 'HTTPS' && (await ask(pod, probe.httpGet.port, probe.httpGet.path)).status === 200;
}

/** Takes every pod one step further. It throws when a ready pod's container ends, or another keeps failing to start. */
export async function syncPods(): Promise<void> {
  const failures: string[] = [];
  // One workload starts at a time, with all its replicas: twelve JVMs at once miss their time-outs on two cores.
  let starting: string | undefined;
  for (const pod of await pods()) {
    if (!pod.spec.nodeName || existsSync(inHome('dead', zoneOf(pod)))) continue;
    if (pod.metadata.deletionTimestamp) await stopPod(pod);
    else if (pod.status.phase !== 'Succeeded' && (starting ?? component(pod)) === component(pod)) {
      await runPod(pod, failures);
      if (!isReady(pod)) starting = component(pod);
    }
  }
  if (failures.length > 0) throw new Error(failures.join('\n'));
}

async function runPod(pod: Pod, failures: string[]): Promise<void> {
  await once(`volumes-${pod.metadata.uid}`, () => syncVolumes(pod));
  for (const container of containersOf(pod)) {
    if (container.state() === 'waiting') await container.start();
    const state = container.state();
    const main = container.spec === pod.spec.containers[0];
    const sidecar = container.spec.restartPolicy === 'Always';
    if (state === 'running') {
      if (sidecar) continue;
      return report(pod, main ? 'Running' : 'Pending', main && (await passes(pod, container.spec.readinessProbe)));
    }
    if (state !== 0 || sidecar || (main && pod.spec.restartPolicy === 'Always')) {
      const name = `${pod.metadata.name}/${container.spec.name}`;
      failedStarts.push(name);
      process.stdout.write(`    ${name} ended with ${state}\n`);
      if (isReady(pod) || failedStarts.filter((earlier) => earlier === name).length >= MAX_STARTS) {
        failures.push(`${name} ended with ${state}:\n${container.log().slice(-3000)}`);
      }
      return container.reset();
    }
  }
  await report(pod, 'Succeeded', false);
}

async function stopPod(pod: Pod): Promise<void> {
  const last = containersOf(pod).findLast((container) => container.state() === 'running');
  if (last) last.stop();
  else await forget(pod);
}

/** Runs the pods until the condition holds. */
export async function runUntil(what: string, condition: () => Promise<boolean>): Promise<void> {
  const step = () => syncPods().then(condition);
  await expect.poll(step, { message: what, timeout: 900_000, intervals: [2000] }).toBe(true);
}

export function runUntilReady(count: number): Promise<void> {
  return runUntil(`${count} ready pods`, async () => (await pods()).filter(isReady).length === count);
}

/** The zone's network drops every packet, and then its processes are killed: no peer is told. */
export async function killZone(zone: string): Promise<void> {
  const lost = (await pods()).filter((pod) => zoneOf(pod) === zone && pod.status.phase !== 'Succeeded');
  writeFileSync(inHome('dead', zone), '');
  cutOff(zone);
  for (const container of lost.flatMap(containersOf)) container.kill();
  for (const pod of lost) await report(pod, 'Running', false);
  await expect.poll(() => lost.flatMap(containersOf).some((container) => container.state() === 'running')).toBe(false);
  for (const container of lost.flatMap(containersOf)) container.reset();
}

export function reviveZone(zone: string): void {
  if (!existsSync(inHome('dead', zone))) return;
  reconnect(zone);
  rmSync(inHome('dead', zone));
}
