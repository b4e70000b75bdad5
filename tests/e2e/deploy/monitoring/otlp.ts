import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';

export interface Span {
  service: string;
  trace: string;
  id: string;
  parent: string;
  name: string;
  /** Those with a text as their value. */
  attributes: Record<string, string>;
}

/** Receives traces by OTLP over HTTP, on a free loopback port. */
export class TraceReceiver {
  readonly spans: Span[] = [];
  /** Every byte that arrived, to look for what must not be there. */
  raw = '';

  private readonly server = createServer((request, response) => {
    void buffer(request).then((body) => {
      if (request.url === '/v1/traces') {
        this.raw += body.toString('latin1');
        this.spans.push(...decode(body));
      }
      response.end();
    });
  });

  async start(): Promise<string> {
    await once(this.server.listen(0, '127.0.0.1'), 'listening');
    return `http://127.0.0.1:${(this.server.address() as AddressInfo).port}`;
  }

  stop(): void {
    this.server.close().closeAllConnections();
  }
}

/** The numbers are the fields of ExportTraceServiceRequest and its parts. */
function decode(request: Buffer): Span[] {
  return fields(request, 1).flatMap((resourceSpans) => {
    const service = attributes(field(resourceSpans, 1), 1)['service.name'] ?? '';
    return fields(resourceSpans, 2)
      .flatMap((scopeSpans) => fields(scopeSpans, 2))
      .map((span) => ({
        service,
        trace: field(span, 1).toString('hex'),
        id: field(span, 2).toString('hex'),
        parent: field(span, 4).toString('hex'),
        name: field(span, 5).toString(),
        attributes: attributes(span, 9),
      }));
  });
}

function attributes(message: Buffer, number: number): Record<string, string> {
  return Object.fromEntries(
    fields(message, number).map((pair) => [field(pair, 1).toString(), field(field(pair, 2), 1).toString()]),
  );
}

function field(message: Buffer, number: number): Buffer {
  return fields(message, number)[0] ?? Buffer.alloc(0);
}

/** The length-delimited values of one field of a protobuf message. */
function fields(message: Buffer, number: number): Buffer[] {
  const values: Buffer[] = [];
  let at = 0;
  const varint = () => {
    let value = 0;
    for (let weight = 1; ; weight *= 128) {
      const byte = message.readUInt8(at++);
      value += (byte & 127) * weight;
      if (byte < 128) return value;
    }
  };
  while (at < message.length) {
    const tag = varint();
    const type = tag & 7;
    if (type === 0) {
      varint();
      continue;
    }
    const length = type === 2 ? varint() : type === 1 ? 8 : 4;
    if (type === 2 && tag >> 3 === number) values.push(message.subarray(at, at + length));
    at += length;
  }
  return values;
}
