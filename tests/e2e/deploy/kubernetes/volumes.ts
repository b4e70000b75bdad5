// A pod's volumes as folders, laid out as a kubelet does.
import { chmodSync, chownSync, existsSync, mkdirSync, renameSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { api, CORE } from './cluster.ts';
import { inHome, run } from './machine.ts';
import type { Data, Pod, Projection, Volume } from './objects.ts';

type Files = Record<string, string>;

export async function secretData(name: string): Promise<Files> {
  const { data } = await api<Data>('GET', `${CORE}/secrets/${name}`);
  return Object.fromEntries(Object.entries(data).map(([key, value]) => [key, atob(value)]));
}

export function volumeFolder(pod: Pod, name: string): string {
  const claim = pod.spec.volumes.find((volume) => volume.name === name)?.persistentVolumeClaim;
  return claim ? inHome('claims', claim.claimName) : inHome('pods', pod.metadata.uid, 'volumes', name);
}

/** Makes the pod's volumes, or brings those from Secrets and ConfigMaps up to date. */
export async function syncVolumes(pod: Pod): Promise<void> {
  const { fsGroup } = pod.spec.securityContext;
  for (const volume of pod.spec.volumes) {
    const folder = volumeFolder(pod, volume.name);
    if (!existsSync(folder)) {
      mkdirSync(folder);
      // A file system of its own, so that a test can fill it.
      if (volume.persistentVolumeClaim) run('mount', ['-t', 'tmpfs', '-o', 'size=8g', 'claim', folder]);
      chownSync(folder, 0, fsGroup);
      chmodSync(folder, 0o2775);
    }
    const source = volume.secret ?? volume.configMap ?? volume.projected;
    if (source) project(folder, await filesOf(pod, volume), source.defaultMode);
    else if (!volume.emptyDir && !volume.persistentVolumeClaim)
      throw new Error(`unknown kind of volume: ${volume.name}`);
  }
}

async function filesOf(pod: Pod, { secret, configMap, projected }: Volume): Promise<Files> {
  if (secret) return selected(await secretData(secret.secretName), secret);
  const files: Files = {};
  for (const source of projected?.sources ?? [{ configMap }]) {
    if (source.configMap) {
      const { data } = await api<Data>('GET', `${CORE}/configmaps/${source.configMap.name}`);
      Object.assign(files, selected(data, source.configMap));
    } else if (source.serviceAccountToken) {
      const { name, uid } = pod.metadata;
      const path = `${CORE}/serviceaccounts/${pod.spec.serviceAccountName}/token`;
      const request = { spec: { boundObjectRef: { apiVersion: 'v1', kind: 'Pod', name, uid } } };
      files[source.serviceAccountToken.path] = (
        await api<{ status: { token: string } }>('POST', path, request)
      ).status.token;
    }
  }
  return files;
}

function selected(data: Files, { items }: Projection): Files {
  if (!items) return data;
  return Object.fromEntries(
    items.map(({ key, path }) => {
      const content = data[key];
      if (content === undefined) throw new Error(`a volume refers to the missing key ${key}`);
      return [path, content];
    }),
  );
}

/** Each file is a link through `..data`, which is swapped to change all of them at once. */
function project(folder: string, files: Files, mode: number): void {
  const version = `..${crypto.randomUUID()}`;
  mkdirSync(join(folder, version));
  for (const [name, content] of Object.entries(files)) writeFileSync(join(folder, version, name), content, { mode });
  symlinkSync(version, join(folder, '..data_tmp'));
  renameSync(join(folder, '..data_tmp'), join(folder, '..data'));
  for (const name of Object.keys(files)) {
    if (!existsSync(join(folder, name))) symlinkSync(join('..data', name), join(folder, name));
  }
}
