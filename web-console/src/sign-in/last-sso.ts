const KEY = 'penstock-last-sso';

/** The id of the organisation that this browser last entered by single sign-on. */
export function lastSso(): string | null {
  try {
    return localStorage.getItem(KEY);
  } catch {
    return null;
  }
}

export function rememberSso(org: string): void {
  try {
    localStorage.setItem(KEY, org);
  } catch {
    // Without storage, the person uses the sign-in URL again.
  }
}
