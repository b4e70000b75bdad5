export const OF_END_USERS = 10;
const MOST = 10_000;
const UNLIMITED = -1;

/** What the field shows for a group's bound. */
export function connectionsText(bound: number | undefined): string {
  return bound === undefined || bound === UNLIMITED ? '' : String(bound);
}

/** The bound that was typed. An empty field leaves a new group's bound to the service, and lifts that of an existing one. */
export function readConnections(text: string, isNew: boolean): { connections?: number; problem: string | null } {
  const typed = text.trim().toLowerCase();
  if (typed === '' && isNew) return { problem: null };
  if (['', '-1', 'unlimited'].includes(typed)) return { connections: UNLIMITED, problem: null };
  const most = /^(\d+|\d{1,3}([, ]\d{3})+)$/.test(typed) ? Number(typed.replace(/\D/g, '')) : 0;
  return most >= 1 && most <= MOST
    ? { connections: most, problem: null }
    : { problem: 'Connections of each user are a whole number from 1 to 10,000, or “unlimited”.' };
}
