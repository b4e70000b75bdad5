import { screen } from '@testing-library/react';
import { expect, it } from 'vitest';
import { freightState } from '../../testing/freight';
import { renderApp } from '../../testing/render-app';
import { IDS } from '../../testing/seed';

it('schedules snapshots, shows why a run failed, and offers a download', async () => {
  const { user } = renderApp(`/accounts/${IDS.account}/streams/ORDERS?tab=snapshots`, freightState());
  await user.click(await screen.findByText('Schedule'));
  await user.type(await screen.findByLabelText('Snapshots to keep'), '00');
  await user.click(screen.getByText('Save schedule'));
  await screen.findByText('From 1 to 100.');
  await user.type(screen.getByLabelText('Snapshots to keep'), '{Backspace}');
  await user.click(screen.getByText('Save schedule'));
  await screen.findByText('Every day, keeps 70');
  await screen.findAllByText('There is no room.');

  await user.click(screen.getByLabelText(/^Download the snapshot/));
  expect((await screen.findByText('Download ZIP file')).getAttribute('href')).toMatch(
    /snapshots\/snap_0{25}1\/content$/,
  );
});
