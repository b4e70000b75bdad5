/** Quotes for a POSIX shell, only where they are needed. */
export function shell(word: string): string {
  // zsh expands a word that starts with an equals sign.
  return /^(?!=)[A-Za-z0-9_./:=@,+-]+$/.test(word) ? word : `'${word.replace(/'/g, `'\\''`)}'`;
}

/**
 * A command of the nats CLI. `flags` are quoted already, and `between` stands before each of them. The CLI takes an
 * argument that starts with - as a flag and one that starts with @ as a file of arguments, so those go after `--`.
 */
export function natsCommand(
  verb: string,
  args: readonly string[],
  flags: readonly (string | null)[] = [],
  between = ' ',
): string {
  const given = flags.filter((flag) => flag !== null);
  const quoted = args.map(shell).join(' ');
  const guarded = args.some((arg) => /^[-@]/.test(arg));
  return (guarded ? [`nats ${verb}`, ...given, `-- ${quoted}`] : [`nats ${verb} ${quoted}`, ...given]).join(between);
}

/** For `between`: one flag a line. */
export const FLAG_A_LINE = ' \\\n  ';

/** The name of a user's credential file without its ending; a shell needs no quotes for it. */
export function fileStem(user: string): string {
  return user.replace(/[^A-Za-z0-9_.-]+/g, '-');
}

/** Saves a context. The path is absolute, because the CLI stores it as given and uses it from any folder. */
export function contextCommand({ url, creds, user }: { url: string; creds: string; user: string }): string {
  const context = user.replace(/[^A-Za-z0-9_-]+/g, '-').replace(/^-+/, '') || 'penstock';
  return `nats context save ${context} --server ${shell(url)} --creds "$PWD"/${shell(creds)} --select`;
}
