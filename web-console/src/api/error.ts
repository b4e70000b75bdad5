import type { Problem } from './types';

/** An answer of the API that is not a success, or no answer at all. */
export class ApiError extends Error {
  constructor(
    readonly status: number,
    readonly code: string,
    message: string,
    readonly requestId: string | null,
    readonly at: Date,
    readonly retryable: boolean,
    readonly problem: Partial<Problem> | null,
  ) {
    super(message);
    this.name = 'ApiError';
  }

  get isOffline(): boolean {
    return this.status === 0;
  }

  /** The session lacks single sign-on or a second factor. */
  get needsSignIn(): boolean {
    return this.code === 'sso_required' || this.code === 'second_factor_required';
  }

  /** Reason by field path, for forms. */
  get fieldReasons(): Record<string, string> {
    const reasons: Record<string, string> = {};
    for (const entry of this.problem?.invalid_parameters ?? []) reasons[entry.field] = entry.reason;
    return reasons;
  }

  /** Reason by control, given the control of each top-level field. */
  reasonsAt<Control extends string>(controls: Record<string, Control>): Partial<Record<Control, string>> {
    const reasons: Partial<Record<Control, string>> = {};
    for (const [path, reason] of Object.entries(this.fieldReasons)) {
      const control = controls[path.split(/[.[]/)[0] ?? ''];
      if (control) reasons[control] = reason;
    }
    return reasons;
  }

  /** What a person pastes into a support request; never holds a secret. */
  get forSupport(): string {
    return [
      `code ${this.code}`,
      `request ${this.requestId ?? 'none: the request got no answer'}`,
      `time ${this.at.toISOString()}`,
      `status ${this.status}`,
      this.problem?.detail ?? this.message,
    ].join('\n');
  }
}

const DELETED_LIST = 'under Settings, Deleted streams and buckets';

/** The API's remedies for some refusals are REST calls. These name the console's own. */
function consoleRemedy(problem: Partial<Problem> | null): string | null {
  if (problem?.code === 'already_exists' && problem.params?.recoverable === true) {
    return `A deleted stream or bucket keeps this name. Choose another one, or restore it or delete it for good ${DELETED_LIST}.`;
  }
  if (problem?.code === 'secrets_undecided') return 'Choose above whether to revoke or keep the secrets.';
  if (problem?.code !== 'deleted_recoverable') return null;
  return problem.detail?.startsWith('The account')
    ? 'The account is deleted. Restore it in its Settings.'
    : `It is deleted. Restore it ${DELETED_LIST}.`;
}

export function fromProblem(status: number, problem: Partial<Problem> | null, requestId: string | null): ApiError {
  return new ApiError(
    status,
    problem?.code ?? `http_${status}`,
    consoleRemedy(problem) ?? problem?.detail ?? problem?.title ?? `The control plane answered ${status} without saying why.`,
    problem?.request_id ?? requestId,
    new Date(),
    problem?.retryable ?? status >= 500,
    problem,
  );
}

export function offline(): ApiError {
  return new ApiError(
    0,
    'no_answer',
    'The control plane gave no answer. The network is down, or the service is.',
    null,
    new Date(),
    true,
    null,
  );
}

export function asApiError(error: unknown): ApiError {
  if (error instanceof ApiError) return error;
  const message = error instanceof Error ? error.message : String(error);
  return new ApiError(0, 'console_error', message, null, new Date(), false, null);
}
