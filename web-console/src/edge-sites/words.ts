import type { EdgeCollection, EdgeSite, EdgeSiteStatus } from './api';
import { lagWords, originsOf, stallWords } from '../origins/origin-words';
import type { Finding } from '../lib/stream-words';
import { nameProblem, subjectProblem, subjectsIn } from '../lib/subject';

const STATES: Record<EdgeSiteStatus['state'], Finding> = {
  connected: { state: 'steady', word: 'Connected' },
  disconnected: { state: 'fault', word: 'Disconnected' },
  never_connected: { state: 'work', word: 'Never connected' },
  unknown: { state: 'stale', word: 'Unknown' },
};

export function siteFinding(site: EdgeSite, status: EdgeSiteStatus | undefined): Finding {
  if (status?.state !== 'connected' && !site.credential_expires_at) return { state: 'fault', word: 'No credential' };
  return STATES[status?.state ?? 'unknown'];
}

/** The lag of the collection that is worst off. */
export function siteLag(status: EdgeSiteStatus | undefined): string {
  const sources = (status?.collections ?? []).flatMap((collection) => collection.status ?? []);
  const [worst] = originsOf({ mirror: null, sources } as Parameters<typeof originsOf>[0]);
  return worst ? lagWords(worst) : '–';
}

/** Why a collection stands still, and what to do at the site. */
export function collectionAdvice({ status, edge_stream: name }: EdgeCollection, connected: boolean): string | null {
  if (!status || status.state === 'current') return null;
  if (!connected) return 'It goes on where it stopped once the site is connected.';
  if (status.stall_reason === 'origin_missing') return `The site has no stream ${name}. Create it there.`;
  if (status.stall_reason === 'origin_unreachable') {
    return 'The site’s JetStream does not answer. Check its domain and its group’s permissions.';
  }
  return stallWords(status);
}

/** What is typed to collect an edge stream. */
export interface CollectForm {
  edgeStream: string;
  subjects: string;
  stream: string;
}

export const NO_COLLECTION: CollectForm = { edgeStream: '', subjects: '', stream: '' };

export const subjectsOf = (form: CollectForm): string[] => subjectsIn(form.subjects);

/** By field; an empty field has no problem, since `incomplete` reports it. */
export function collectProblems(form: CollectForm): Record<keyof CollectForm, string | null> {
  const subjects = subjectsOf(form).map((subject) => subjectProblem(subject));
  return {
    edgeStream: form.edgeStream ? nameProblem(form.edgeStream) : null,
    subjects: subjects.find(Boolean) ?? null,
    stream: form.stream ? nameProblem(form.stream) : null,
  };
}

/** Why the form cannot be sent yet. */
export function incomplete(form: CollectForm): string | null {
  if (!form.edgeStream) return 'Name the stream at the edge.';
  if (subjectsOf(form).length === 0) return 'Give the subjects that it stores.';
  return Object.values(collectProblems(form)).find(Boolean) ?? null;
}
