import { useNavigate } from '@tanstack/react-router';
import type { Entry } from '../frame/palette-match';
import { GUIDE_PAGES } from './contents';
import { useOperatorLinks } from '../ui/help-links';

/** The palette's entries for the manual and the operator's pages. */
export function useHelpEntries(): Entry[] {
  const navigate = useNavigate();
  const entry = (text: string, keywords: string, run: () => unknown): Entry => ({
    id: `help/${text}`,
    group: 'Help',
    text,
    keywords,
    run,
  });
  const open = (name: string) => () => navigate({ to: '/help/$', params: { _splat: name } });
  return [
    entry('Guide', 'help docs documentation manual support', open('guide')),
    entry('API reference', 'help docs rest openapi', () => navigate({ to: '/help/api' })),
    entry('Terraform provider', 'help docs', open('terraform')),
    entry('Error codes', 'help docs', open('reference/errors')),
    entry('Prices', 'pricing cost', () => navigate({ to: '/prices' })),
    ...useOperatorLinks().map(({ text, href }) => entry(text, 'help', () => window.open(href, '_blank', 'noreferrer'))),
    ...GUIDE_PAGES.map(({ name, title, question }) => entry(title, `help docs guide ${question}`, open(name))),
  ];
}
