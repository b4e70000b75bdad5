import { api, body } from '../api/client';
import type { CounterAdd, ScheduleCreate, Stream } from '../api/types';
import { usePages } from '../api/use-pages';
import { useWrite } from '../api/use-write';

const CHANGES = ['schedules', 'counters', 'stream', 'messages', 'subjects'];

const pathOf = (stream: Stream) => ({ account: stream.account_id, stream: stream.name });

export function useSchedules(stream: Stream, filter: string) {
  const path = pathOf(stream);
  return usePages(['schedules', path, filter], async (page) =>
    body(
      await api.GET('/v1/accounts/{account}/streams/{stream}/schedules', {
        params: { path, query: { ...page, ...(filter ? { filter } : {}) } },
      }),
    ),
  );
}

export function useCreateSchedule(stream: Stream) {
  return useWrite({
    changes: CHANGES,
    send: (schedule: ScheduleCreate, header) =>
      api.POST('/v1/accounts/{account}/streams/{stream}/schedules', {
        params: { path: pathOf(stream), header },
        body: schedule,
      }),
  });
}

export function useCancelSchedule(stream: Stream) {
  return useWrite({
    changes: CHANGES,
    send: (subject: string) =>
      api.DELETE('/v1/accounts/{account}/streams/{stream}/schedules/{subject}', {
        params: { path: { ...pathOf(stream), subject } },
      }),
  });
}

export function useCounters(stream: Stream, filter: string) {
  const path = pathOf(stream);
  return usePages(['counters', path, filter], async (page) =>
    body(
      await api.GET('/v1/accounts/{account}/streams/{stream}/counters', {
        params: { path, query: { ...page, ...(filter ? { filter } : {}) } },
      }),
    ),
  );
}

export function useAddToCounter(stream: Stream) {
  return useWrite({
    changes: CHANGES,
    send: async (addition: CounterAdd, header) =>
      body(
        await api.POST('/v1/accounts/{account}/streams/{stream}/counters', {
          params: { path: pathOf(stream), header },
          body: addition,
        }),
      ),
  });
}
