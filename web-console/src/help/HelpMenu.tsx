import { Menu } from '@mantine/core';
import { IconHelp } from '@tabler/icons-react';
import { useMatches } from '@tanstack/react-router';
import { Button } from '../ui/Button';
import { menuLook } from '../ui/menu-look';
import { useOperatorLinks } from '../ui/help-links';
import { helpForRoute } from '../lib/help-topics';

export function HelpMenu() {
  const route = useMatches().at(-1)?.fullPath ?? '';
  // Read with the frame, so that the status page is known when the control plane stops answering.
  const operator = useOperatorLinks();
  const links = [
    { text: 'Help with this page', href: helpForRoute(route) },
    { text: 'Guide', href: '/help/guide' },
    { text: 'API reference', href: '/help/api' },
    ...operator,
  ];
  return (
    <Menu {...menuLook} position="bottom-end">
      <Menu.Target>
        <Button look="ghost" square aria-label="Help">
          <IconHelp size={18} stroke={1.6} aria-hidden="true" />
        </Button>
      </Menu.Target>
      <Menu.Dropdown>
        {links.map(({ text, href }, i) => (
          <Menu.Item
            key={text}
            component="a"
            href={href}
            target="_blank"
            rel="noreferrer"
            data-autofocus={i === 0 || undefined}
          >
            {text}
          </Menu.Item>
        ))}
      </Menu.Dropdown>
    </Menu>
  );
}
