import { notifications } from '@mantine/notifications';
import { cleanup, logDOM } from '@testing-library/react';
import React from 'react';
import { afterEach } from 'vitest';
import { setPrefs } from '../src/lib/prefs';

// React's development build records a stack trace for each element until this counter passes its limit. The traces
// only add detail to warnings, and they take a fifth of the tests' time.
Object.defineProperty(
  Reflect.get(React, '__CLIENT_INTERNALS_DO_NOT_USE_OR_WARN_USERS_THEY_CANNOT_UPGRADE'),
  'recentlyCreatedOwnerStacks',
  { get: () => Infinity, set: () => undefined },
);

afterEach(({ task }) => {
  if (task.result?.state === 'fail') logDOM();
  cleanup();
  notifications.clean();
  setPrefs({ account: null });
  window.history.replaceState(null, '', '/');
});

// happy-dom lays nothing out; Mantine and the router ask for sizes and media queries.
if (typeof window !== 'undefined') {
  window.matchMedia = (query: string) =>
    ({
      matches: false,
      media: query,
      onchange: null,
      addListener: () => undefined,
      removeListener: () => undefined,
      addEventListener: () => undefined,
      removeEventListener: () => undefined,
      dispatchEvent: () => false,
    }) as MediaQueryList;
  window.scrollTo = () => undefined;
  Element.prototype.scrollIntoView = () => undefined;
  globalThis.ResizeObserver ??= class {
    observe() {}
    unobserve() {}
    disconnect() {}
  };
}
