import { screen, within } from '@testing-library/react';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { freightState } from '../../testing/freight';
import { renderApp } from '../../testing/render-app';
import { addConnectors } from '../../testing/responses/connectors';
import { edgeOf, graphOf, nodeOf } from '../../testing/responses/relations';
import { IDS } from '../../testing/seed';
import { layOut } from './layout';
import { MAX_DRAWN_STREAMS, select } from './selection';

it('lays out any graph, cycles included, without overlaps', () => {
  const boxes = Array.from({ length: 12 }, (_, i) => ({ id: String(i), height: 50 }));
  const id = fc.nat(11).map(String);
  fc.assert(
    fc.property(fc.array(fc.record({ from: id, to: id }), { maxLength: 30, size: 'max' }), (links) => {
      const { places, routes, height } = layOut(boxes, links);
      const all = [...places.values()];
      for (const one of all) {
        expect(all.filter(({ column, y }) => column === one.column && Math.abs(y - one.y) < 50)).toEqual([one]);
        expect(one.y > 24 && one.y < height - 24).toBe(true);
      }
      for (const route of routes) {
        expect(route.places[0]).toBe(places.get(route.link.from));
        expect(new Set(route.places.map(({ column }) => column)).size).toBe(route.places.length);
      }
    }),
  );
});

it('draws the troubled ones of 200 streams, and finds the others', () => {
  const dead = nodeOf('stream', 'DEAD');
  const graph = graphOf([dead, nodeOf('stream', 'ALONE')], []);
  for (let i = 0; i < 200; i++) {
    const [stream, worker] = [nodeOf('stream', `S${i}`), nodeOf('consumer', `worker-${i}`, `S${i}`)];
    if (i === 150) worker.health = { state: 'fault', reason: 'behind', message: 'Behind' };
    graph.nodes.push(stream, worker);
    graph.edges.push(edgeOf(stream, 'consumer', worker), edgeOf(worker, 'dead_letters', dead));
  }
  const whole = select(graph, {});
  expect(whole.streams[0]?.name).toBe('S150');
  expect(whole.cards.length).toBeLessThan(30);
  expect(whole.folded).toHaveLength(201 - MAX_DRAWN_STREAMS);
  expect(whole.unrelated).toMatchObject([{ name: 'ALONE' }]);
  expect(select(graph, { q: ' Worker-77 ' }).cards.map(({ node, more }) => [node.name, more])).toEqual([
    ['S77', 0],
    ['worker-77', 0],
    ['DEAD', 199],
  ]);
});

it('focuses on a stream and leads to its connector', async () => {
  const { user } = renderApp(`/accounts/${IDS.account}/map`, addConnectors(freightState()));
  await user.click(await screen.findByLabelText('Focus on ORDERS'));
  await screen.findByText('Focused on ORDERS');
  const map = within(screen.getByRole('list', { name: 'Map' }));
  expect(map.queryByText('SHIPMENTS')).toBeNull();
  await user.click(map.getByText('orders-from-kafka'));
  await screen.findByText('The saved position is no longer valid');
});

it('names a republishing stream before its target is deleted', async () => {
  const { api, user } = renderApp(`/accounts/${IDS.account}/streams/ORDERS?tab=config`, freightState());
  const [from, to] = [nodeOf('stream', 'INTAKE'), nodeOf('stream', 'ORDERS')];
  api.amend('GET', /relations$/, graphOf([from, to], [edgeOf(from, 'republish', to)]));
  await user.click(await screen.findByLabelText(/^More actions/));
  await user.click(await screen.findByText('Delete stream'));
  expect((await screen.findByLabelText('These depend on it')).textContent).toMatch(/INTAKE.*Republishes into/);
});
