import { REDACTED } from './redact-config';
import { redactMessage } from './redact-message';

const CONFIG = `machine:
  registries: {config: {r: {auth: {password: 'correct "horse" battery'}}, s: {auth: {password: ab}}}}
cluster:
  inlineManifests:
    - contents: |
        kind: Secret
        stringData: {db: nested-value}
---
environment: [TS_AUTHKEY=tskey-12345]
content: 'password = "in-a-file"'
`;

test.each([
  ['invalid "correct \\"horse\\" battery"', 'invalid "#"'],
  ['cannot unmarshal !!str `correct...` into int', 'cannot unmarshal !!str # into int'],
  ['unable to use "ab"', 'unable to use #'],
  ['toml: bad value in-a-file', 'toml: bad value #'],
  ['bad key tskey-12345', 'bad key #'],
  ['manifest has nested-value', 'manifest has #'],
  ['parse "https://me:other@proxy": invalid', 'parse "#": invalid'],
  [
    "can't be applied in immediate mode\ndiff:\n- password: the-old-one",
    "can't be applied in immediate mode",
  ],
  [
    'unknown keys found during decoding:\nmachine:\n    pasword: hunter2\n',
    'unknown keys found during decoding: machine > pasword',
  ],
  ['kubelet nodeIP subnet is not valid: "not-a-cidr"', 'kubelet nodeIP subnet is not valid: "not-a-cidr"'],
])('the message %j keeps no secret config value', (message, expected) => {
  expect(redactMessage(message, CONFIG)).toBe(expected.replace('#', REDACTED));
});
