import { measured, moveFullAccount } from './account-move.ts';
import { test } from '../support/tenants.ts';

// `./penstock bench export` sets both.
const MEBIBYTES = Number(process.env.PENSTOCK_EXPORT_MIB);
const STREAMS = Number(process.env.PENSTOCK_EXPORT_STREAMS);

test('a full account moves to another with equal digests, and its workers resume', ({ browser }) =>
  moveFullAccount(browser, MEBIBYTES, STREAMS, measured));
