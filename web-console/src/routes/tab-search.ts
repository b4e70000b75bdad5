/** A tab of the address, where it is one of those the page has. */
export function tabSearch<const T extends string>(...tabs: readonly T[]) {
  return (search: Record<string, unknown>): { tab?: T } => {
    const found = tabs.find((tab) => tab === search.tab);
    return found ? { tab: found } : {};
  };
}
