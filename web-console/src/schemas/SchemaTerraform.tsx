import { readAsImported } from '../api/read-schema';
import { useWrite } from '../api/use-write';
import { Button } from '../ui/Button';
import { ErrorLine } from '../ui/ErrorPanel';
import { TerraformDialog } from '../ui/Terraform';

export function SchemaTerraform({ account, name }: { account: string; name: string }) {
  const read = useWrite({ changes: [], send: () => readAsImported(account, name) });
  const what = `schema ${name}`;
  return (
    <>
      <Button className="copy-as" aria-label={`Copy ${what} as Terraform`} onClick={() => read.mutate()}>
        Terraform
      </Button>
      {read.call.error ? <ErrorLine error={read.call.error} /> : null}
      {read.data ? <TerraformDialog kind="schema" object={read.data} what={what} opened onClose={read.reset} /> : null}
    </>
  );
}
