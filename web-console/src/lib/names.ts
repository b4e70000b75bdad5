/** What is wrong with the name of a user or MQTT device; null if nothing is. */
export function userNameProblem(name: string): string | null {
  if (name === '') return 'A name is needed.';
  if (name.length > 63) return 'A name has 63 characters at most.';
  return /^[A-Za-z0-9]([A-Za-z0-9._@-]*[A-Za-z0-9])?$/.test(name)
    ? null
    : 'A name has only letters, digits and . _ @ -, with a letter or digit at both ends.';
}
