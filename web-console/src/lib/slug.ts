/** What is wrong with the name of a project, account or signing-key group; null if nothing is. */
export function slugProblem(name: string): string | null {
  if (name === '') return 'A name is needed.';
  if (name.length > 63) return 'A name has 63 characters at most.';
  if (/[A-Z]/.test(name)) return `A name has no capitals: write ${name.toLowerCase()}.`;
  return /^[a-z0-9]([a-z0-9-]*[a-z0-9])?$/.test(name) ? null : 'A name has only a-z, 0-9 and -, with no - at its ends.';
}
