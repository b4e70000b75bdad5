import type { Region } from '../src/regions/api';
import type { Answer, Call } from './call';
import type { TestingState } from './seed';

/** The service's regions, and those in which the account is open, its home first. */
export interface RegionsState {
  all: Region[];
  open: string[];
  pending: string[];
}

export function region(name: string, port: number, state: Region['state'] = 'up'): Region {
  return {
    name,
    state,
    client_urls: [`nats://127.0.0.1:${port}`],
    websocket_urls: [`ws://127.0.0.1:${port + 5000}`],
    leaf_urls: [`nats-leaf://127.0.0.1:${port + 3200}`],
  };
}

export const oneRegion = (): RegionsState => ({ all: [region('default', 4222)], open: ['default'], pending: [] });

export const regionList = (state: TestingState): Answer => [200, { data: state.regions.all }];

export function connectInfo({ regions: { all, open } }: TestingState): Answer {
  const regions = open.flatMap((name) => all.filter((one) => one.name === name));
  return [
    200,
    {
      client_urls: regions[0]?.client_urls,
      websocket_urls: regions[0]?.websocket_urls,
      tls_required: false,
      account_public_key: 'AD5Q2TZCL7LQNP4G6WEWPN5K6CXVDWQR4FDNQ5B4QPZ3CTB4XKJ7N6Y',
      server_version: '2.15.3',
      jetstream_domain: 'penstock',
      regions: regions.map(({ name, client_urls, websocket_urls, leaf_urls }) => ({
        name,
        client_urls,
        websocket_urls,
        leaf_urls,
      })),
    },
  ];
}

/** The part of an account's PATCH that concerns regions. */
export function changeRegions(regions: RegionsState, call: Call): void {
  const { home_region: home, regions: open = regions.open } = call.body as { home_region?: string; regions?: string[] };
  regions.open = home ? [home, ...open.filter((name) => name !== home)] : open;
}
