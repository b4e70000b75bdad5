import { expect, it } from 'vitest';
import { DOCUMENT, requestViolationsOf } from '../../testing/contract';
import { EXAMPLE_BODIES } from './api-examples';
import { API_TASKS, TOPIC_TITLES } from './api-tasks';
import { type ApiDocument, curlExample, exampleBody, operationsOf } from './openapi';

const document = DOCUMENT as ApiDocument;
const operations = operationsOf(document);
const calls = operations.filter((operation) => curlExample(document, operation, '') !== null);

it('puts every topic under a task', () => {
  expect(new Set(TOPIC_TITLES.keys())).toEqual(new Set(operations.flatMap(({ tags }) => tags)));
});

it('names only operations that a token can call', () => {
  const named = [...Object.keys(EXAMPLE_BODIES), ...API_TASKS.flatMap(({ common }) => common)];
  expect(named.filter((id) => !calls.some(({ operationId }) => operationId === id))).toEqual([]);
});

it('has a valid example for every JSON body', () => {
  const violations = calls.flatMap((operation) => {
    const [type] = Object.keys(operation.requestBody?.content ?? {});
    return type?.endsWith('json')
      ? requestViolationsOf(operation.method, operation.path, type, exampleBody(document, operation))
      : [];
  });
  expect(violations).toEqual([]);
});

it('uses no variable that a shell sets by itself', () => {
  expect(calls.map((call) => curlExample(document, call, '')).join()).not.toMatch(/\$(USER|PATH|HOME|UID)\b/);
});
