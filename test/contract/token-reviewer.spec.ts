/** The konnectivity server's token reviewer, on real HAProxy. */
import { spawn, type ChildProcess } from 'node:child_process';
import { createSign, generateKeyPairSync, type KeyObject } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { earlierReviewerConfig, reviewerConfig } from '../../src/domain/konnectivity/token-reviewer';
import { freePort } from '../support/free-port';
import { until } from '../support/simulated-cloud';

const ISSUERS = ['https://quorate.test/clusters/1', 'https://shop.acme.test:8443'];
const AGENT = 'system:serviceaccount:kube-system:konnectivity-agent';
const [own, other, next] = [1, 2, 3].map(() => generateKeyPairSync('rsa', { modulusLength: 2048 }));
const now = Math.floor(Date.now() / 1000);

const encode = (part: object): string => Buffer.from(JSON.stringify(part)).toString('base64url');

function tokenWith(changes: object = {}, key: KeyObject = own!.privateKey): string {
  const claims = {
    aud: ['system:konnectivity-server'],
    exp: now + 3600,
    iat: now,
    iss: ISSUERS[1],
    sub: AGENT,
  };
  const signed = `${encode({ alg: 'RS256', kid: 'a' })}.${encode({ ...claims, ...changes })}`;
  return `${signed}.${createSign('sha256').update(signed).sign(key, 'base64url')}`;
}

let directory: string;
const processes: ChildProcess[] = [];
let port: number;

const send = (to: number, token: unknown): Promise<Response> =>
  fetch(`http://127.0.0.1:${to}/apis/authentication.k8s.io/v1/tokenreviews`, {
    method: 'POST',
    body: JSON.stringify({ spec: { token } }),
  });

async function review(token: unknown, to: number = port): Promise<unknown> {
  return ((await (await send(to, token)).json()) as { status: unknown }).status;
}

/** Returns the port. */
async function startReviewer(configOf: typeof reviewerConfig, keyFiles = ['key.pub']): Promise<number> {
  const chosen = await freePort();
  const file = `${directory}/${chosen}.cfg`;
  writeFileSync(
    file,
    configOf(
      keyFiles.map((name) => `${directory}/${name}`),
      chosen,
    ),
  );
  const env = { ...process.env, ISSUERS: ISSUERS.join(' ') };
  processes.push(spawn('haproxy', ['-db', '-f', file], { env, stdio: 'inherit' }));
  await until('HAProxy answers', () => send(chosen, ''));
  return chosen;
}

beforeAll(async () => {
  directory = mkdtempSync(`${tmpdir()}/quorate-reviewer-`);
  writeFileSync(`${directory}/key.pub`, own!.publicKey.export({ type: 'spki', format: 'pem' }));
  writeFileSync(`${directory}/next.pub`, next!.publicKey.export({ type: 'spki', format: 'pem' }));
  port = await startReviewer(reviewerConfig);
});

afterAll(() => {
  processes.forEach((haproxy) => haproxy.kill());
  rmSync(directory, { recursive: true });
});

test.each(ISSUERS)("an agent's token from the issuer %s is accepted", async (iss) => {
  expect(await review(tokenWith({ iss }))).toEqual({ authenticated: true, user: { username: AGENT } });
});

const [, claims = '', signature = ''] = tokenWith().split('.');
const [header = '', , otherSignature = ''] = tokenWith({ sub: 'someone' }).split('.');

test.each([
  ['another service account', tokenWith({ sub: 'system:serviceaccount:kube-system:default' })],
  [
    'an account of that name in another namespace',
    tokenWith({ sub: AGENT.replace('kube-system', 'default') }),
  ],
  ["the API's audience", tokenWith({ aud: [ISSUERS[1]] })],
  ['another cluster', tokenWith({}, other!.privateKey)],
  ['a restored copy with the same key', tokenWith({ iss: 'https://copy.acme.test:8443' })],
  ['an issuer that only begins alike', tokenWith({ iss: `${ISSUERS[0]}0` })],
  ['an end in the past', tokenWith({ iat: now - 3700, exp: now - 100 })],
  ['no end', tokenWith({ exp: undefined })],
  ['no start', tokenWith({ iat: undefined })],
  ['a lifetime of a year', tokenWith({ iat: now - 365 * 86_400 })],
  ['the signature of other claims', `${header}.${claims}.${otherSignature}`],
  ['the algorithm none', `${encode({ alg: 'none' })}.${claims}.`],
  ['no header', `${claims}.${signature}`],
  ['no text', undefined],
])('a token with %s is refused', async (_, token) => {
  expect(await review(token)).toEqual({ authenticated: false });
});

/** Makes HAProxy say in a header whether it ran any converter that parses a part of the token. */
const withParsingReport = (config: string): string =>
  `${config.replace(/,jwt_(header|payload)_query/g, ',set-var(txn.parsed)$&')}  http-after-response set-header parsed yes if { var(txn.parsed) -m found }\n`;

describe.each([
  ['the config', reviewerConfig, false],
  ['the config of 0.6.0', earlierReviewerConfig, true],
])('%s', (_, configOf, parsesAny) => {
  let reporting: number;
  const isParsed = async (token: string): Promise<boolean> =>
    (await send(reporting, token)).headers.has('parsed');

  beforeAll(async () => {
    reporting = await startReviewer((...args) => withParsingReport(configOf(...args)));
  });

  test('accepts tokens of the old and the new key during a rotation, and of no other', async () => {
    const rotating = await startReviewer(configOf, ['key.pub', 'next.pub']);
    const reviews = [own, next, other].map((pair) => review(tokenWith({}, pair!.privateKey), rotating));
    expect(await Promise.all(reviews)).toMatchObject(
      [true, true, false].map((authenticated) => ({ authenticated })),
    );
  });

  test("parses the claims of an agent's token", async () => {
    expect(await isParsed(tokenWith())).toBe(true);
  });

  test.each([
    ['no signature', `${encode({ alg: 'none' })}.${claims}.`],
    ["another key's signature", tokenWith({}, other!.privateKey)],
    ['the signature of other claims', `${header}.${claims}.${otherSignature}`],
  ])(`${parsesAny ? 'parses' : 'parses nothing of'} a token with %s`, async (_what, token) => {
    expect(await isParsed(token)).toBe(parsesAny);
  });
});
