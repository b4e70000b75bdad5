import { render, screen } from '@testing-library/react';
import userEvent from '@testing-library/user-event';
import { describe, expect, it, vi } from 'vitest';
import { type Column, DataTable } from './DataTable';

interface Row {
  name: string;
  size: bigint;
}

const rows: Row[] = [
  { name: 'n10', size: 9007199254740992n },
  { name: 'n9', size: 9007199254740993n },
];
const columns: Column<Row>[] = [
  { id: 'name', header: 'Name', cell: (row) => row.name, sortFirst: 'asc', sortValue: (row) => row.name },
  { id: 'size', header: 'Size', cell: () => <button>Edit</button>, sortFirst: 'desc', sortValue: (row) => row.size },
];
const table = { caption: 'Rows', columns, rows, rowId: (row: Row) => row.name };
const names = () => screen.getAllByText(/^n\d/).map((cell) => cell.textContent);

describe('a table', () => {
  it('sorts its own rows, numbers in names by value and large numbers exactly', async () => {
    render(<DataTable {...table} sort={{ id: 'name', desc: false }} />);
    expect(names()).toEqual(['n9', 'n10']);
    await userEvent.click(screen.getByRole('button', { name: 'Name' }));
    expect(names()).toEqual(['n10', 'n9']);
    await userEvent.click(screen.getByRole('button', { name: 'Size' }));
    expect(names()).toEqual(['n9', 'n10']);
  });

  it('keeps the order of rows that the server sorts, and asks for the next order', async () => {
    const onSort = vi.fn();
    render(<DataTable {...table} sort={{ id: 'name', desc: false }} onSort={onSort} />);
    await userEvent.click(screen.getByRole('button', { name: 'Size' }));
    expect(onSort).toHaveBeenCalledWith({ id: 'size', desc: true });
    expect(names()).toEqual(['n10', 'n9']);
  });

  it('opens a row on a click, but not on a click on its button', async () => {
    const onOpen = vi.fn();
    render(<DataTable {...table} onOpen={onOpen} />);
    for (const button of screen.getAllByRole('button', { name: 'Edit' })) await userEvent.click(button);
    await userEvent.click(screen.getByText('n9'));
    expect(onOpen.mock.calls).toEqual([[rows[1]]]);
  });
});
