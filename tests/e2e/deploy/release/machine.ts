import { cpSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** A machine of the sample under share/systemd, with its /etc and /var/lib moved into a folder. */
export class Machine {
  readonly etc: string;
  private readonly top: string;
  private readonly folder: string;

  /**
   * @param top the unpacked archive
   * @param common the folder with secrets/ and tls/
   * @param index 0 for a1, 1 for b1, 2 for c1
   */
  constructor(top: string, common: string, folder: string, index: number) {
    this.top = top;
    this.folder = folder;
    this.etc = join(folder, 'etc');
    const zone = 'abc'.charAt(index);
    for (const part of ['secrets', 'tls']) cpSync(join(common, part), join(this.etc, part), { recursive: true });
    cpSync(join(top, 'share', 'plans.yaml'), join(this.etc, 'plans.yaml'));
    for (const name of readdirSync(join(top, 'share', 'systemd', 'etc'))) {
      const text = this.sample(`etc/${name}`)
        .replace(
          /^((?:PEER_)?ADDRESS: "|QUARKUS_HTTP_HOST=)10\.0\.1\.1/gm,
          (_, key: string) => `${key}10.0.${index + 1}.1`,
        )
        .replace('server_name: a1', `server_name: ${zone}1`)
        .replace('"az:a"', `"az:${zone}"`);
      writeFileSync(join(this.etc, name), text);
    }
  }

  /** A file of the sample with this machine's paths. */
  sample(name: string): string {
    return readFileSync(join(this.top, 'share', 'systemd', name), 'utf8')
      .replaceAll('/etc/penstock', this.etc)
      .replaceAll('/var/lib/', `${this.folder}/`)
      .replaceAll('/opt/penstock', this.top);
  }

  /** The first command of a unit's setting, with the variables that systemd would give it. */
  command(unit: string, setting = 'ExecStart'): { args: string[]; env: Record<string, string> } {
    const text = this.sample(`units/penstock-${unit}.service`);
    const values = (key: string) =>
      [...text.matchAll(new RegExp(`^${key}=(.*)$`, 'gm'))].map((match) => match[1] ?? '');
    for (const state of values('StateDirectory')) mkdirSync(join(this.folder, state), { recursive: true });
    const env: Record<string, string> = {};
    for (const file of values('EnvironmentFile')) {
      for (const [, key = '', value = ''] of readFileSync(file, 'utf8').matchAll(/^(\w+)="?(.*?)"?$/gm))
        env[key] = value;
    }
    return { args: values(setting)[0]?.split(' ') ?? [], env };
  }
}
