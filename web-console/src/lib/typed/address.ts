import { tidy } from './reading';

/** The address in `Name <a@example.com>` or `mailto:a@example.com`. A list of addresses is left for the check to refuse. */
export function bareAddress(typed: string): string {
  const text = tidy(typed).replace(/ ?[,;]$/, '');
  return (/^(?:"[^"]*" ?|[^<>@]*)<([^<>]*)>$/.exec(text)?.[1]?.trim() ?? text).replace(/^mailto:/i, '');
}
