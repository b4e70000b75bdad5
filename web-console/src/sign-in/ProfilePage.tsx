import { Link } from '@tanstack/react-router';
import { type ReactElement, type ReactNode, useState } from 'react';
import type { Me } from '../api/types';
import { PersonalFrame } from '../frame/PersonalFrame';
import { Button } from '../ui/Button';
import { PageHead } from '../ui/Page';
import { PasswordButton } from './parts';
import { DeleteDialog, EmailDialog, NameDialog, PasswordDialog } from './ProfileDialogs';

const DIALOGS = { name: NameDialog, email: EmailDialog, password: PasswordDialog, delete: DeleteDialog };

function Row({ label, value, children }: { label: string; value: string; children: ReactNode }): ReactElement {
  return (
    <div className="line" style={{ borderTop: '1px solid var(--line)', paddingTop: 12, gap: 16 }}>
      <div className="grow">
        <p className="small ink2">{label}</p>
        <p className="wrap-words">{value}</p>
      </div>
      {children}
    </div>
  );
}

function Profile({ me }: { me: Me }): ReactElement {
  const [open, setOpen] = useState<keyof typeof DIALOGS | null>(null);
  const Dialog = open && DIALOGS[open];
  const { name, email } = me.user;
  const bySso = me.sign_in.sso_organization_id !== null;
  const opens = (dialog: keyof typeof DIALOGS, label: string): ReactNode =>
    bySso ? null : <Button onClick={() => setOpen(dialog)}>{label}</Button>;
  return (
    <>
      <Row label="Name" value={name === email ? 'Not set' : name}>
        {opens('name', 'Change name')}
      </Row>
      <Row label="E-mail address" value={email}>
        {opens('email', 'Change address')}
      </Row>
      <Row label="Your secrets" value="Tokens, credentials and invitations that you made">
        <Link className="btn" to="/secrets">
          Review
        </Link>
      </Row>
      {bySso ? (
        <>
          <p className="ink2">
            You came through single sign-on. Your profile holds in all organisations, so changing it needs your
            password.
          </p>
          <PasswordButton path="/profile" />
        </>
      ) : (
        <>
          <Row label="Password" value="Set">
            {opens('password', 'Change password')}
          </Row>
          <Row label="Second factor" value={me.sign_in.second_factor === 'off' ? 'Off' : 'On'}>
            <Link className="btn" to="/second-factor" state={{ returnTo: '/profile' }}>
              {me.sign_in.second_factor === 'off' ? 'Turn on' : 'Manage'}
            </Link>
          </Row>
          <Row label="Leave Penstock" value="Ends your memberships and tokens">
            {opens('delete', 'Delete login')}
          </Row>
        </>
      )}
      {Dialog ? <Dialog me={me} onClose={() => setOpen(null)} /> : null}
    </>
  );
}

export function ProfilePage(): ReactElement {
  return (
    <PersonalFrame>
      {(me) => (
        <div className="stack" style={{ maxWidth: 640 }}>
          <PageHead tab="Profile" title="Profile" facts="Your login, in all your organisations." />
          <Profile me={me} />
        </div>
      )}
    </PersonalFrame>
  );
}
