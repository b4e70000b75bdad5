import { api, body } from '../api/client';
import { useList } from '../api/resources';
import type { components } from '../api/schema';
import { usePages } from '../api/use-pages';
import { useWrite } from '../api/use-write';

type S = components['schemas'];
export type Status = S['MqttStatus'];
export type Device = S['MqttDevice'];
export type Session = S['MqttSession'];
export type Retained = S['MqttRetained'];

const DEVICE_CHANGES = ['mqtt', 'users', 'groups', 'account', 'streams'];

export function useStatus(account: string) {
  return useList(['mqtt', account, 'status'], async () =>
    body(await api.GET('/v1/accounts/{account}/mqtt', { params: { path: { account } } })),
  );
}

export function useDevices(account: string, name: string) {
  return usePages(['mqtt', account, 'devices', name], async (page) => {
    const query = { ...page, ...(name ? { 'filter[text]': name } : {}) };
    return body(await api.GET('/v1/accounts/{account}/mqtt/devices', { params: { path: { account }, query } }));
  });
}

export function useDevice(device: string) {
  return useList(['mqtt', 'device', device], async () =>
    body(await api.GET('/v1/mqtt-devices/{device}', { params: { path: { device } } })),
  );
}

export function useSessions(account: string, filter: { 'filter[text]'?: string; 'filter[device]'?: string }) {
  return usePages(['mqtt', account, 'sessions', filter], async (page) => {
    const query = { ...page, ...filter };
    return body(await api.GET('/v1/accounts/{account}/mqtt/sessions', { params: { path: { account }, query } }));
  });
}

export function useRetained(account: string, topic: string) {
  return usePages(['mqtt', account, 'retained', topic], async (page) => {
    const query = { ...page, ...(topic ? { topic } : {}) };
    return body(await api.GET('/v1/accounts/{account}/mqtt/retained', { params: { path: { account }, query } }));
  });
}

export function useCreateDevice(account: string) {
  return useWrite({
    changes: DEVICE_CHANGES,
    send: async (device: S['MqttDeviceCreate'], header) => {
      const made = body(
        await api.POST('/v1/accounts/{account}/mqtt/devices', { params: { path: { account }, header }, body: device }),
      );
      if (!('password' in made) || !made.password)
        throw new Error(
          'The device was added, but its password was lost on the way. Choose “New password” in its row.',
        );
      return {
        password: made.short_password ?? made.password,
        url: made.mqtt_url,
        commands: [made.publish_command, made.subscribe_command].filter((command) => command !== null),
      };
    },
  });
}

/** Returns a new password. The earlier ones end after the overlap. */
export function useNewPassword(device: Device) {
  return useWrite({
    changes: DEVICE_CHANGES,
    send: async (overlap: string, header) => {
      const { jwt, short_password } = body(
        await api.POST('/v1/users/{user}/actions/rotate', {
          params: { path: { user: device.id }, header },
          body: { overlap },
        }),
      );
      if (!jwt) throw new Error('The password was issued, but its answer was lost. Issue another one.');
      return short_password ?? jwt;
    },
  });
}

export function useChangeTopics(device: Device) {
  return useWrite({
    changes: DEVICE_CHANGES,
    send: (topics: S['MqttDevicePatch']) =>
      api.PATCH('/v1/mqtt-devices/{device}', {
        params: { path: { device: device.id }, header: { 'If-Match': device.etag } },
        headers: { 'Content-Type': 'application/merge-patch+json' },
        body: topics,
      }),
  });
}

export function useDeleteDevice(device: Device) {
  return useWrite({
    changes: DEVICE_CHANGES,
    send: () =>
      api.DELETE('/v1/mqtt-devices/{device}', {
        params: { path: { device: device.id }, header: { 'If-Match': device.etag } },
      }),
  });
}

export function useRemoveSession(account: string) {
  return useWrite({
    changes: ['mqtt'],
    send: (clientId: string) =>
      api.DELETE('/v1/accounts/{account}/mqtt/sessions', {
        params: { path: { account }, query: { client_id: clientId } },
      }),
  });
}

export function useRemoveRetained(account: string) {
  return useWrite({
    changes: ['mqtt'],
    send: (topic: string) =>
      api.DELETE('/v1/accounts/{account}/mqtt/retained', { params: { path: { account }, query: { topic } } }),
  });
}

export function useChangeQueue(account: string, etag: string) {
  return useWrite({
    changes: ['mqtt'],
    send: (patch: S['MqttPatch']) =>
      api.PATCH('/v1/accounts/{account}/mqtt', {
        params: { path: { account }, header: { 'If-Match': etag } },
        headers: { 'Content-Type': 'application/merge-patch+json' },
        body: patch,
      }),
  });
}
