import { createRootRoute, Outlet } from '@tanstack/react-router';
import { NotFound, RouteError } from './frame/NotFound';
import { DoneNotes } from './ui/done-notes';

export const root = createRootRoute({
  component: () => (
    <>
      <Outlet />
      <DoneNotes />
    </>
  ),
  notFoundComponent: NotFound,
  errorComponent: RouteError,
});
