// Serves the built site as GitHub Pages does. `vitepress preview` cannot be limited to loopback.
import { once } from 'node:events';
import { globSync, readFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { extname, join } from 'node:path';
import { BASE, ROOT } from './sources.ts';

const TYPES: Record<string, string> = {
  '.css': 'text/css',
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript',
  '.png': 'image/png',
  '.svg': 'image/svg+xml',
};

/** Reads the folder once. Returns the server and the address of the first page. */
export async function serve(port: number, folder = join(ROOT, 'target/manual')): Promise<[Server, string]> {
  const files = new Map(
    globSync('**/*.*', { cwd: folder }).map((file) => [BASE + file, readFileSync(join(folder, file))]),
  );
  const server = createServer((request, response) => {
    const path = request.url?.split('?')[0] ?? '';
    const found = [path, `${path}.html`, `${path}index.html`].find((file) => files.has(file));
    if (!found && files.has(`${path}/index.html`)) {
      response.writeHead(302, { Location: `${path}/` }).end();
      return;
    }
    const file = found ?? `${BASE}404.html`;
    response.writeHead(found ? 200 : 404, { 'Content-Type': TYPES[extname(file)] ?? 'application/octet-stream' });
    response.end(files.get(file));
  });
  await once(server.listen(port, '127.0.0.1'), 'listening');
  return [server, `http://127.0.0.1:${(server.address() as AddressInfo).port}${BASE}`];
}

if (import.meta.main) {
  const [, address] = await serve(4173);
  process.stdout.write(`The manual is at ${address}\n`);
}
