/** The keys of a table, at its foot. */
export function KeysHint({ copies, opens = true, filters = true, selects = false }: { copies?: string; opens?: boolean; filters?: boolean; selects?: boolean }) {
  return (
    <span className="from-desk">
      <kbd>J</kbd> <kbd>K</kbd> move{opens ? <>, <kbd>Enter</kbd> open</> : null}
      {filters ? <>, <kbd>/</kbd> filter</> : null}
      {selects ? <>, <kbd>X</kbd> select, <kbd>.</kbd> actions</> : null}
      {copies ? (
        <>
          , <kbd>C</kbd> copy {copies}
        </>
      ) : null}
    </span>
  );
}
