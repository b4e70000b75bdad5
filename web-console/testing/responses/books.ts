import type { Books, ReceivedPayment } from '../../src/staff/books-api';
import { invoice } from './billing';
import { BILLING_NOW } from '../billing-state';
import { type Call, found, page, routes } from '../call';
import { IDS } from '../ids';

const account = (name: Books['accounts'][number]['account'], opening: number, debits: number, credits: number) => ({
  account: name,
  opening,
  debits,
  credits,
  closing: opening + debits - credits,
});

const BOOKS: Books = {
  currency: 'USD',
  currencies: ['USD', 'EUR', 'GBP', 'JPY'],
  from: '2026-11-01T00:00:00Z',
  to: '2026-12-01T00:00:00Z',
  accounts: [
    account('receivable', 412_300, 2_154_830, 2_011_400),
    account('carried', 310, 420, 310),
    account('cash', 5_120_000, 2_011_400, 0),
    account('revenue', -5_080_000, 0, 1_986_000),
    account('tax', -440_110, 0, 181_740),
    account('customer_credit', -42_500, 12_800, 25_000),
    account('goodwill', 30_000, 25_000, 0),
  ],
  taxes: [
    { country: 'DE', rate: '0', reverse_charge: true, net: 498_000, tax: 0, documents: 31 },
    { country: 'DE', rate: '19', reverse_charge: false, net: 206_000, tax: 39_140, documents: 44 },
    { country: 'PL', rate: '23', reverse_charge: false, net: 620_000, tax: 142_600, documents: 58 },
    { country: 'US', rate: '0', reverse_charge: false, net: 662_000, tax: 0, documents: 73 },
  ],
};

const TRANSFER: ReceivedPayment = {
  id: 'pay_2',
  invoice_id: 'inv_10',
  invoice_number: 'PS-2026-001042',
  method: 'bank_transfer',
  currency: 'USD',
  amount: 10_209,
  refunded: 0,
  reference: 'Statement 44',
  created_at: '2026-11-12T09:00:00Z',
  reversed_at: null,
};

const PAYMENTS = [TRANSFER, { ...TRANSFER, id: 'pay_1', amount: 1_020_900, reversed_at: '2026-11-12T08:55:00Z' }];

const RUNNING = { state: 'running', held_at: null, released_at: null, problem: null, unplaced_charges: [] };

const dayStart = (time: string) => `${time.slice(0, 10)}T00:00:00Z`;
const credit = ({ state, id }: Call) => found(state.billing.credits.find((row) => row.id === id));

export const booksRoutes = [
  routes('/v1/staff', {
    'GET /invoices': ({ state, query }) =>
      page(
        state.billing.invoices
          .map((row) => ({
            org_id: IDS.org,
            invoice: row,
            overdue: row.status === 'open' && (row.due_at ?? '') < BILLING_NOW,
          }))
          .filter(({ invoice: { status }, overdue }) =>
            query.status === 'overdue' ? overdue : status === (query.status ?? status),
          )
          .filter(({ invoice: { kind } }) => kind === (query.kind ?? kind)),
      ),
    'GET /pending-credits': ({ state }) =>
      page(
        state.billing.credits
          .filter((row) => row.state === 'pending_approval')
          .map((row) => ({ org_id: IDS.org, tenant_name: 'Meridian Freight', recorded_by: 'usrp_other', credit: row })),
      ),
    'GET /billing-hold': () => RUNNING,
    'POST /billing-hold/actions/release': () => ({ ...RUNNING, state: 'releasing' }),
    'GET /books': ({ query: { currency = BOOKS.currency, from, to } }) =>
      from && to ? { ...BOOKS, currency, from: dayStart(from), to: dayStart(to) } : BOOKS,
    'GET /books/export': ({ query }) =>
      query.after ? { text: `${query.from},${query.to}\r\n`, next: null } : { text: 'from,to\r\n', next: 'inv_1' },
  }),
  routes('/v1/staff/tenants/{org}', {
    'GET /invoices/{invoice}': invoice,
    'GET /invoices/{invoice}/pdf': (call) => `pdf of ${invoice(call).number}`,
    'GET /payments': () => page(PAYMENTS),
    'POST /invoices/{invoice}/actions/apply-credit': (call) =>
      Object.assign(invoice(call), { amount_paid: 2500, amount_due: invoice(call).total - 2500 }),
    'POST /payments/{payment}/actions/reverse': () => ({ ...TRANSFER, reversed_at: BILLING_NOW }),
    'POST /credits/{credit}/actions/reverse': (call) =>
      Object.assign(credit(call), { state: 'reversed', remaining: 0 }),
    'POST /credits/{credit}/actions/refund': (call) =>
      Object.assign(credit(call), { remaining: credit(call).remaining - Number(call.body.amount) }),
  }),
];
