import { Menu } from '@mantine/core';
import { IconChevronDown } from '@tabler/icons-react';
import { useRef, useState } from 'react';
import type { TerraformKind } from '../terraform/render';
import { Button } from './Button';
import { copyText } from './Copy';
import { noteDone } from './done-notes';
import { menuLook } from './menu-look';
import { TerraformDialog } from './Terraform';

interface Props {
  kind: TerraformKind;
  object: object;
  /** The object's kind and name, such as "stream ORDERS". */
  what: string;
  command: () => string;
}

/** A menu with the code that creates the same object. */
export function CopyAs({ command, ...terraform }: Props) {
  const [opened, setOpened] = useState(false);
  const button = useRef<HTMLButtonElement>(null);
  const copy = async () =>
    noteDone((await copyText(command())) ? 'Command copied.' : 'The browser refused to copy the command.');
  const open = () => {
    // The dialog returns the focus to where it was, and the menu item will be gone by then.
    button.current?.focus();
    setOpened(true);
  };
  return (
    <>
      <Menu {...menuLook} position="bottom-end">
        <Menu.Target>
          <Button ref={button}>
            Copy as
            <IconChevronDown size={14} stroke={1.6} aria-hidden="true" />
          </Button>
        </Menu.Target>
        <Menu.Dropdown>
          <Menu.Item data-autofocus className="menu-item" onClick={() => void copy()}>
            nats command
          </Menu.Item>
          <Menu.Item className="menu-item" onClick={open}>
            Terraform
          </Menu.Item>
        </Menu.Dropdown>
      </Menu>
      {opened ? <TerraformDialog {...terraform} opened onClose={() => setOpened(false)} /> : null}
    </>
  );
}
