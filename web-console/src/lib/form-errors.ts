/**
 * Counts the shown errors that keep a form from being sent. A refusal by the server is not one of them, because another
 * field or a higher limit may mend it.
 */
export function blockingErrors(form: { errors: object; isValid: (path: string) => boolean }): number {
  return Object.keys(form.errors).filter((path) => !form.isValid(path)).length;
}
