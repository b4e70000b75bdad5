import { count } from '../lib/format';
import { Button } from './Button';

interface Props {
  pages: {
    data: readonly unknown[] | undefined;
    hasNextPage: boolean;
    isFetchingNextPage: boolean;
    fetchNextPage: () => unknown;
  };
  children?: React.ReactNode;
}

/** The foot of a list that is read page by page. */
export function MoreRows({ pages, children }: Props) {
  return (
    <div className="table-foot">
      <span>{count(pages.data?.length ?? 0)} shown</span>
      {pages.hasNextPage ? (
        <Button
          blocked={pages.isFetchingNextPage ? 'The next ones are being read.' : null}
          onClick={() => void pages.fetchNextPage()}
        >
          Show more
        </Button>
      ) : null}
      {children}
    </div>
  );
}
