/** Responses that test/contract cannot provoke from a single, current API server. */
import { interpretStatus } from './interpret-status';

const ref = { apiVersion: 'v1', kind: 'Secret', name: 'db' };

test.each([
  [
    'admission webhook "a.example.com" denied the request: 2retnuh',
    'admission webhook "a.example.com" denied the request',
  ],
  [
    'something new about hunter2',
    'details are hidden for Secrets (see them with kubectl apply --dry-run=server)',
  ],
])('shows only known phrases about a Secret: %s', (message, shown) => {
  expect(interpretStatus(ref, 400, { message }).message).toBe(`Secret db: ${shown}`);
});

test('drops a value in the Go syntax of older API servers', () => {
  const message = String.raw`Invalid value: core.Pod{Env:[]core.EnvVar{Value:"a\"}}: b"}, X:(*int)(nil)}: field is immutable`;
  const status = { details: { causes: [{ field: 'spec.template', message }] } };
  expect(interpretStatus({ ...ref, kind: 'Job' }, 422, status).message).toBe(
    'Job db: spec.template: Invalid value: field is immutable',
  );
});

test.each([401, 429, 500, 503])('HTTP %i without a Status is transient', (code) => {
  expect(interpretStatus(ref, code, undefined)).toMatchObject({
    kind: 'unavailable',
    message: `Secret db: the Kubernetes API returned HTTP ${code}`,
  });
});
