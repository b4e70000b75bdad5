import type { Limits, Standing } from '../billing-types';
import { dayText, hourText } from './calendar';
import { inPlanOrder, isOver, limitLabel, limitText } from './limits';

type Restriction = Standing['restriction'];

/** What each restriction does to clients, weakest first. */
export const EFFECTS: Record<Restriction, string> = {
  none: '',
  block_growth: 'Streams refuse new messages; reading and core publishing go on.',
  stop_publish: 'Publishing is refused; consumers can still read.',
  stop_all: 'Clients are refused.',
};

export const STATES: Record<Standing['state'], { word: string; mark: 'steady' | 'watch' | 'fault' }> = {
  active: { word: 'Active', mark: 'steady' },
  trialing: { word: 'In trial', mark: 'steady' },
  past_due: { word: 'Past due', mark: 'watch' },
  restricted: { word: 'Restricted', mark: 'fault' },
  suspended: { word: 'Suspended', mark: 'fault' },
  pending_deletion: { word: 'Pending deletion', mark: 'fault' },
};

export interface Banner {
  tone: 'watch' | 'fault';
  /** Clients cannot connect, which outranks the state of one account. */
  stopsAll: boolean;
  title: string;
  text: string;
  /** The billing page that mends it; null where only support can. */
  remedy: { page: 'invoices' | 'budgets' | 'plan'; act: string } | null;
}

type Cause = Pick<Standing, 'restriction'>;

const strength = (cause: Cause) => Object.keys(EFFECTS).indexOf(cause.restriction);
const sentences = (...parts: (string | null | false)[]) => parts.filter(Boolean).join(' ');

function restricted(cause: Cause, title: string, advice: string, remedy: Banner['remedy']): Banner {
  const text = sentences(EFFECTS[cause.restriction], 'Stored messages are kept.', advice);
  return { tone: 'fault', stopsAll: cause.restriction === 'stop_all', title, text, remedy };
}

const BUDGET_ADVICE = 'Raise the budget, lift it for 24 hours, or wait for next month.';
const OPEN_BUDGETS = { page: 'budgets', act: 'Open budgets' } as const;

/** A spent budget that slows down the organisation or the open project. */
export function throttleBanner(throttles: Limits['throttles'], project?: { id: string; name: string }): Banner | null {
  const throttle = throttles.find(({ project_id: id }) => id === null || id === project?.id);
  if (!throttle) return null;
  const whose = throttle.project_id && project ? `project ${project.name}` : 'this organisation';
  const rates = `${limitText('messages', throttle.messages_per_second)} messages and ${limitText('bytes', throttle.bytes_per_second)}`;
  const text = sentences(`Publishing is slowed to ${rates} a second on each node.`, BUDGET_ADVICE);
  return { tone: 'watch', stopsAll: false, title: `A budget of ${whose} is used up.`, text, remedy: OPEN_BUDGETS };
}

/** Limits that staff have lowered, or else pools that are exceeded, as after a smaller plan was assigned. */
export function limitsBanner({ limits, rate_limits: rates }: Limits): Banner | null {
  const banner = { tone: 'watch', stopsAll: false, remedy: null } as const;
  const lowered = inPlanOrder([...limits, ...rates]).filter(
    ({ allowed, plan_allowed: plan }) => allowed >= 0 && (plan < 0 || allowed < plan),
  );
  if (lowered.length > 0) {
    const values = lowered.map(({ name, allowed }) => `${limitLabel(name)}: ${limitText(name, allowed)}.`);
    const [end, ...others] = new Set(lowered.map((limit) => limit.override_expires_at));
    const until = end && others.length === 0 ? ` until ${hourText(end)} UTC` : '';
    const did = lowered.every((limit) => rates.includes(limit)) ? 'throttled' : 'limited';
    const title = `Staff have ${did} this organisation${until}.`;
    return { ...banner, title, text: sentences(...values, 'Contact support.') };
  }
  const over = inPlanOrder(limits).filter((limit) => limit.scope === 'organization' && isOver(limit));
  if (over.length === 0) return null;
  const values = over.map(({ name, allowed }) => `${limitLabel(name)}: at most ${limitText(name, allowed)}.`);
  const title = 'This organisation has more than its plan allows.';
  return { ...banner, title, text: sentences(...values), remedy: { page: 'plan', act: 'Compare plans' } };
}

export const HOLD_BANNER: Banner = {
  tone: 'fault',
  stopsAll: true,
  title: 'Staff have put this organisation on hold.',
  text: 'Clients are refused. Nothing can be changed or deleted, and nothing expires. Contact support.',
  remedy: null,
};

function budget(cause: Cause, whose: string): Banner {
  return restricted(cause, `A budget of ${whose} is used up.`, BUDGET_ADVICE, OPEN_BUDGETS);
}

function overdue(standing: Standing): Banner {
  const { state, next_state: next, next_state_at: at } = standing;
  const remedy = { page: 'invoices', act: 'Open invoices' } as const;
  const ahead =
    next && at ? `Unpaid, the organisation is ${STATES[next].word.toLowerCase()} from ${dayText(at)}.` : null;
  if (standing.restriction === 'none') {
    const text = sentences('Clients are not affected yet.', ahead);
    return { tone: 'watch', stopsAll: false, title: 'An invoice is unpaid.', text, remedy };
  }
  const title = `This organisation is ${STATES[state].word.toLowerCase()}: an invoice is overdue.`;
  return restricted(standing, title, sentences('Paying restores service by itself.', ahead), remedy);
}

/** The worst of the organisation's standing and the restriction of the open project; null while all is well. */
export function standingBanner(standing: Standing, project?: Cause & { name: string }): Banner | null {
  if (project && strength(project) > strength(standing)) return budget(project, `project ${project.name}`);
  if (standing.restriction === 'none') return standing.state === 'past_due' ? overdue(standing) : null;
  switch (standing.reason) {
    case 'payment_overdue':
      return overdue(standing);
    case 'budget_exceeded':
      return budget(standing, 'this organisation');
    case 'allowance_used':
      return restricted(standing, "This month's allowance is used up.", 'Upgrade, or wait for next month.', {
        page: 'plan',
        act: 'Compare plans',
      });
    case 'first_payment_due':
      return restricted(standing, 'The traffic allowed before the fee is paid is used up.', 'Paying ends the caps.', {
        page: 'plan',
        act: 'See the caps and pay',
      });
    default: {
      const why = { abuse: ' for abuse', legal: ' for legal reasons' }[String(standing.reason)] ?? '';
      return restricted(standing, `This organisation is suspended${why}.`, 'Contact support to restore it.', null);
    }
  }
}
