import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Answer } from './call';

export const OPERATOR_LINKS = {
  support: 'mailto:support@example.com',
  status: null,
  terms: 'https://example.com/terms',
  privacy: 'https://example.com/privacy',
};

export function apiDocument(): Answer {
  return [
    200,
    JSON.parse(readFileSync(join(import.meta.dirname, '../../control-plane/src/main/openapi/openapi.json'), 'utf8')),
  ];
}
