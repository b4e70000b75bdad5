/**
 * Features that the API describes and the broker refuses (docs/internals/jetstream.md, "What is refused"). A form shows the
 * controls of one only when it is marked true here, or when the stream or consumer uses it already.
 */
export const BROKER_HAS: Record<'mirrors' | 'counters' | 'schedules' | 'priorityGroups', boolean> = {
  mirrors: false,
  counters: false,
  schedules: false,
  priorityGroups: false,
};
