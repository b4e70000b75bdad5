import { randomInt } from 'node:crypto';
import { createServer } from 'node:net';

/** This range lies below Linux's ephemeral ports, so no outgoing connection takes a port before its server binds it. */
const FIRST = 10_100;
const END = 12_000;

let next = randomInt(FIRST, END);

function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer().once('error', () => resolve(false));
    server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)));
  });
}

export async function freePorts(count: number): Promise<number[]> {
  const ports: number[] = [];
  for (let tried = 0; ports.length < count; tried++) {
    if (tried === END - FIRST) throw new Error(`No ${count} ports are free from ${FIRST} to ${END}.`);
    const port = next;
    next = port + 1 === END ? FIRST : port + 1;
    if (await isFree(port)) ports.push(port);
  }
  return ports;
}
