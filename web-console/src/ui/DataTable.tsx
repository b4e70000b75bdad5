import {
  type ColumnDef,
  createSortedRowModel,
  functionalUpdate,
  rowSortingFeature,
  sortFn_alphanumeric,
  sortFn_basic,
  type SortingState,
  tableFeatures,
  useTable,
} from '@tanstack/react-table';
import { useMemo, useState } from 'react';
import type { Selection } from './use-selection';

export interface Sort {
  /** A column's id. */
  id: string;
  desc: boolean;
}

export interface Column<Row> {
  id: string;
  header: string;
  cell: (row: Row) => React.ReactNode;
  /** For the header and the cells, such as `num` or `from-desk`. */
  className?: string;
  /** For the cells alone. */
  cellClassName?: string;
  /** Only screen readers get the header, as for a column of buttons. */
  hiddenHeader?: boolean;
  /** Makes the column sortable, and says in which direction a first click sorts. */
  sortFirst?: 'asc' | 'desc';
  /** What the table sorts by when it has no `onSort`. */
  sortValue?: (row: Row) => string | number | bigint;
}

interface Props<Row> {
  caption: string;
  columns: readonly Column<Row>[];
  rows: readonly Row[];
  rowId: (row: Row) => string;
  /** With `onSort` the rows come sorted, usually by the server. Without it, this is the first order. */
  sort?: Sort | undefined;
  onSort?: (sort: Sort) => void;
  /** A click on a row outside its links and controls. The row needs a link or button for the keyboard too. */
  onOpen?: (row: Row) => void;
  /** The id of the row that a viewer shows. */
  picked?: string | null | undefined;
  /** The id that `useTableKeys` returns. */
  active?: string | null | undefined;
  /** Adds a column of checkboxes. */
  selection?: Selection<Row>;
  rowClassName?: (row: Row) => string | undefined;
  /** Such as `sticky` or `stale-values`. */
  className?: string | undefined;
}

const features = tableFeatures({ rowSortingFeature, sortedRowModel: createSortedRowModel() });

const classes = (...names: (string | false | undefined)[]): string | undefined =>
  names.filter(Boolean).join(' ') || undefined;

function definition<Row extends object>(column: Column<Row>): ColumnDef<typeof features, Row> {
  return {
    id: column.id,
    accessorFn: (row) => column.sortValue?.(row),
    enableSorting: column.sortFirst !== undefined,
    sortDescFirst: column.sortFirst === 'desc',
    sortFn: (a, b, id) => (typeof a.getValue(id) === 'string' ? sortFn_alphanumeric : sortFn_basic)(a, b, id),
  };
}

const onControl = (event: React.MouseEvent): boolean =>
  event.target instanceof Element &&
  (event.target.closest('a, button, input, select, label, .select-cell') !== null ||
    !event.currentTarget.contains(event.target));

/** The console's table. */
export function DataTable<Row extends object>(props: Props<Row>): React.ReactElement {
  const { caption, columns, rows, rowId, sort, onSort, onOpen, picked, active, rowClassName, className } = props;
  const { selection } = props;
  const [ownSort, setOwnSort] = useState(sort);
  const shown = onSort ? sort : ownSort;
  const sorting = useMemo<SortingState>(() => (shown ? [shown] : []), [shown]);
  const table = useTable({
    features,
    columns: useMemo(() => columns.map(definition), [columns]),
    data: rows,
    getRowId: rowId,
    state: { sorting },
    manualSorting: onSort !== undefined,
    enableMultiSort: false,
    enableSortingRemoval: false,
    onSortingChange: (update) => {
      const [next] = functionalUpdate(update, sorting);
      if (next) (onSort ?? setOwnSort)(next);
    },
  });

  return (
    <table className={classes(className, onOpen && 'pick')}>
      <caption className="vh">{caption}</caption>
      <thead>
        <tr>
          {selection ? (
            <th className="select-cell">
              <label>
                <span className="vh">Select all shown</span>
                <input
                  type="checkbox"
                  ref={(box) => {
                    if (box) box.indeterminate = selection.rows.length > 0 && !selection.all;
                  }}
                  checked={selection.all}
                  disabled={selection.disabled}
                  onChange={selection.toggleAll}
                />
              </label>
            </th>
          ) : null}
          {columns.map((column) => {
            const model = table.getColumn(column.id);
            const order = model?.getIsSorted();
            return (
              <th
                key={column.id}
                className={column.className}
                aria-sort={order ? (order === 'asc' ? 'ascending' : 'descending') : undefined}
              >
                {model?.getCanSort() ? (
                  <button type="button" onClick={() => model.toggleSorting()}>
                    {column.header}
                    {order ? <span aria-hidden="true">{order === 'asc' ? '↑' : '↓'}</span> : null}
                  </button>
                ) : column.hiddenHeader ? (
                  <span className="vh">{column.header}</span>
                ) : (
                  column.header
                )}
              </th>
            );
          })}
        </tr>
      </thead>
      <tbody>
        {table.getRowModel().rows.map(({ id, original }) => (
          <tr
            key={id}
            id={`row-${id}`}
            className={classes(
              (id === picked || selection?.has(original)) && 'picked',
              id === active && 'at-keys',
              rowClassName?.(original),
            )}
            onClick={onOpen && ((event) => (onControl(event) ? undefined : onOpen(original)))}
          >
            {selection ? (
              <td className="select-cell">
                <label>
                  <input
                    type="checkbox"
                    aria-label={`Select ${selection.name(original)}`}
                    checked={selection.has(original)}
                    disabled={selection.disabled}
                    onChange={({ nativeEvent }) => selection.toggle(original, (nativeEvent as MouseEvent).shiftKey)}
                  />
                </label>
              </td>
            ) : null}
            {columns.map((column) => (
              <td key={column.id} className={classes(column.className, column.cellClassName)}>
                {column.cell(original)}
              </td>
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  );
}
