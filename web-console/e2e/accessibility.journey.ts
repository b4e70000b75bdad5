import { freightState } from '../testing/freight';
import { violationsOn } from './axe';
import { expect, test } from './console';
import { A, ORG } from './pictured/shot';

test.use({ state: freightState(), viewport: { width: 1440, height: 900 } });

test('the name of every control holds its visible text', async ({ page, url }) => {
  for (const path of [
    A,
    `${A}/streams`,
    `${A}/streams/ORDERS`,
    `${A}/credentials`,
    `${ORG}/members`,
    `${A}/settings`,
  ]) {
    await page.goto(url + path);
    await expect(page.getByRole('heading', { level: 1 })).toBeVisible();
    await expect(page.getByText(/^Reading /)).toHaveCount(0);
    const violations = await violationsOn(page, { runOnly: ['label-content-name-mismatch'] });
    expect
      .soft(
        violations.flatMap((violation) => violation.nodes.map((node) => node.html)),
        path,
      )
      .toEqual([]);
  }
});
