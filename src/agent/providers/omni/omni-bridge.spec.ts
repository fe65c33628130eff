/** The test plays the provider: its program only prints where the bridge's API is. */
import { ChannelCredentials, Client, Metadata, status, type MethodDefinition } from '@grpc/grpc-js';
import { readFileSync } from 'node:fs';
import { signedHeaders } from '../../../../test/fakes/omni-signer';
import { temporaryDirectory, until } from '../../../../test/support/simulated-cloud';
import {
  JoinConfigSpec,
  ProviderStatusSpec,
  RequestSpec,
  RequestStatusSpec,
  RequestStatusSpec_Stage as Stage,
} from '../../../generated/proto/omni/omni';
import { StateService } from '../../../generated/proto/talos/cosi/state';
import { AgentLog } from '../../sdk/agent-log';
import type { LeasedWork, ProviderState } from '../../sdk/infra-provider';
import { MachineTemplate } from './machine-template';
import { OmniBridge } from './omni-bridge';
import * as kinds from './resource-kinds';

const NAME = 'shop-1';
const UUID = '0190a0a0-0000-7000-8000-000000000001';
const REQUEST = { ...kinds.REQUEST, id: NAME };
const STATUS = { ...kinds.STATUS, id: NAME };
const RECORD = { namespace: 'infra-provider:p1', type: 'Machine.p1.infraprovider.sidero.dev', id: NAME };
const SCHEMA = '{"type": "object", "properties": {"cores": {"type": "integer"}}, "required": ["cores"]}';
const TEMPLATE = 'data: { cores: "${cpus}" }';
const UNIQUE_IDS = `${TEMPLATE}\nidsAreNeverReused: true`;

let stored: Map<string, Uint8Array>;
let cleanups: (() => unknown)[];
beforeEach(() => {
  stored = new Map();
  cleanups = [];
});
afterEach(async () => {
  for (const cleanup of cleanups.reverse()) {
    await cleanup();
  }
});

async function startBridge({ secret = 'qk_one', template = TEMPLATE, stepMs = 600_000 } = {}) {
  const { dir, remove } = temporaryDirectory();
  const lines: string[] = [];
  const script = `echo "$OMNI_SERVICE_ACCOUNT_KEY qk_one [$AGENT_JOIN_TOKEN] $HCLOUD_TOKEN $0"
    echo "$OMNI_ENDPOINT $OMNI_SERVICE_ACCOUNT_KEY end" > ${dir}/api; exec sleep 600`;
  const bridge = new OmniBridge(
    {
      command: ['sh', '-c', script, '--id={id}'],
      imageFactory: 'http://127.0.0.1:1',
      template: new MachineTemplate(template),
      env: { AGENT_JOIN_TOKEN: 'qj_secret', HCLOUD_TOKEN: 'own' },
      log: new AgentLog((line) => lines.push(line)),
    },
    { faultMs: 600_000, joinMs: 600_000, deleteMs: 600_000, stepMs },
  );
  const lease = new AbortController();
  const state: ProviderState = {
    entries: new Map(stored),
    signal: lease.signal,
    isExpired: false,
    signing: { linkUrl: 'https://link.test', providerId: 'p1', secret },
    onChange: () => undefined,
    write: async (key, value) => {
      lease.signal.throwIfAborted();
      if (value === undefined) {
        stored.delete(key);
      } else {
        stored.set(key, value);
      }
    },
  };
  const running = bridge.useState(state);
  const stop = (): Promise<void> => {
    lease.abort();
    return running;
  };
  cleanups.push(remove, stop);
  const [, address = '', key = ''] = await until('the provider runs', () => {
    const text = readFileSync(`${dir}/api`, { encoding: 'utf8', flag: 'a+' });
    return /^grpc:\/\/(\S+) (\S+) end/.exec(text) ?? undefined;
  });
  const client = new Client(address, ChannelCredentials.createInsecure());
  cleanups.push(() => client.close());
  const call = <Q, R>(method: MethodDefinition<Q, R>, request: Q, isSigned = true): Promise<R> =>
    new Promise((resolve, reject) => {
      const { path, requestSerialize, responseDeserialize } = method;
      const metadata = new Metadata();
      Object.entries(isSigned ? signedHeaders(key, path) : {}).forEach((header) => metadata.set(...header));
      client.makeUnaryRequest(
        path,
        requestSerialize,
        responseDeserialize,
        request,
        metadata,
        (error, response) =>
          error === null ? resolve(response as R) : reject(new Error(status[error.code])),
      );
    });
  const get = (pointer: kinds.Pointer): Promise<kinds.StoredResource | undefined> =>
    call(StateService.get, { ...pointer, options: undefined }).then(
      ({ resource }) => resource as kinds.StoredResource,
      () => undefined,
    );
  const create = (pointer: kinds.Pointer, spec: Uint8Array = Buffer.alloc(0)) =>
    call(StateService.create, { resource: kinds.newResource(pointer, spec), options: undefined });
  const destroy = (pointer: kinds.Pointer) => call(StateService.destroy, { ...pointer, options: undefined });
  await create(
    { ...kinds.PROVIDER_STATUS, id: 'p1' },
    ProviderStatusSpec.encode({ schema: SCHEMA }).finish(),
  );
  /** Waits until the provider may act on the request in that phase. */
  const offered = (phase: string) =>
    until(`the request is offered as ${phase}`, async () => {
      const request = await get(REQUEST);
      const { labels = {}, phase: seen } = request?.metadata ?? {};
      return seen === phase && kinds.PROVIDER_LABEL in labels ? request : undefined;
    });
  const report = async (spec: Partial<RequestStatusSpec>): Promise<void> => {
    await create(RECORD);
    await create(STATUS, RequestStatusSpec.encode(RequestStatusSpec.fromPartial(spec)).finish());
  };
  return { bridge, lines, stop, call, get, create, destroy, offered, report };
}

function work(joined?: string, signal = new AbortController().signal): LeasedWork {
  const shape = { cpus: 3, memoryBytes: 2 ** 32, diskBytes: 2 ** 35 };
  return {
    request: {
      id: 'id',
      name: NAME,
      shape,
      talosVersion: '1.13.9',
      schematicId: '',
      attempt: 1,
      peerFailureDomains: [],
      ordinal: 0,
    },
    signal,
    progress: async () => undefined,
    joinedMachineId: async () => joined,
  };
}

const confirmed = (): LeasedWork => ({ ...work(), request: { ...work().request, identityConfirmed: true } });

/** Settles without an unhandled rejection while the test plays the provider. */
const outcomeOf = (promise: Promise<unknown>): Promise<unknown> => promise.catch(String);

test('a machine is provisioned with the UUID that joined, and its deletion by the next bridge leaves no record', async () => {
  const first = await startBridge();
  const provisioned = first.bridge.provision(work(UUID));
  const request = await first.offered(kinds.RUNNING);
  expect(RequestSpec.decode(request.spec.protoSpec)).toEqual({
    talosVersion: 'v1.13.9',
    providerData: 'cores: 3\n',
  });
  await first.report({ stage: Stage.PROVISIONED });
  expect(await provisioned).toMatchObject({ machineRef: NAME, machineId: UUID, linked: true });
  await first.stop();

  const next = await startBridge();
  let isDone = false;
  const removed = next.bridge.deprovision(confirmed()).then(() => (isDone = true));
  await next.offered(kinds.TEARING_DOWN);
  await next.destroy(STATUS);
  expect([isDone, (await next.get(RECORD))?.metadata.id]).toEqual([false, NAME]);
  await next.destroy(RECORD);
  await removed;
  expect([...stored.keys()]).toEqual([]);
});

test('a restored record of a deletion is hidden from the provider until the server asks for that deletion', async () => {
  const first = await startBridge();
  const provisioned = first.bridge.provision(work(UUID));
  await first.offered(kinds.RUNNING);
  await first.report({ stage: Stage.PROVISIONED });
  await provisioned;
  const removed = outcomeOf(first.bridge.deprovision(confirmed()));
  await first.offered(kinds.TEARING_DOWN);
  await first.stop();
  expect(await removed).toContain('lost the lease');

  const next = await startBridge();
  expect((await next.get(REQUEST))?.metadata.labels).not.toHaveProperty([kinds.PROVIDER_LABEL]);
  expect(next.lines.join()).toContain('check that it has at most one VM');
  await expect(next.bridge.deprovision(work())).rejects.toMatchObject({ code: 'IDENTITY_UNCONFIRMED' });
  expect((await next.get(REQUEST))?.metadata.labels).not.toHaveProperty([kinds.PROVIDER_LABEL]);
});

async function withVm(options?: Parameters<typeof startBridge>[0]) {
  const started = await startBridge(options);
  const provisioned = started.bridge.provision(work(UUID));
  await started.offered(kinds.RUNNING);
  await started.report({ stage: Stage.PROVISIONED });
  await provisioned;
  return started;
}

test("a provisioned request keeps the provider's label after its lease, and under the next bridge", async () => {
  const first = await withVm();
  await first.stop();
  const next = await startBridge();
  expect((await next.get(REQUEST))?.metadata.labels).toHaveProperty([kinds.PROVIDER_LABEL], 'p1');
  expect(next.lines.join()).not.toContain('at most one VM');
});

test('a VM whose identity is not confirmed is not deleted, and its record stays', async () => {
  const { bridge, get } = await withVm();
  await expect(bridge.deprovision(work())).rejects.toMatchObject({ code: 'IDENTITY_UNCONFIRMED' });
  expect([(await get(REQUEST))?.metadata.phase, (await get(RECORD))?.metadata.id]).toEqual([
    kinds.RUNNING,
    NAME,
  ]);
});

test('a VM whose ID is never reused is deleted without a confirmation', async () => {
  const { bridge, offered, destroy } = await withVm({ template: UNIQUE_IDS });
  const removed = bridge.deprovision(work());
  await offered(kinds.TEARING_DOWN);
  await Promise.all([STATUS, RECORD].map(destroy));
  await removed;
  expect([...stored.keys()]).toEqual([]);
});

describe('a creation that stays at one step', () => {
  test('asks for a decision, and deletes nothing', async () => {
    const { bridge, create, get } = await startBridge({ stepMs: 0 });
    await create(RECORD);
    await expect(bridge.provision(work())).rejects.toMatchObject({ code: 'IDENTITY_UNCONFIRMED' });
    expect((await get(REQUEST))?.metadata.phase).toBe(kinds.RUNNING);
  });

  test('is deleted for another attempt if IDs are never reused', async () => {
    const { bridge, create, offered, destroy } = await startBridge({ stepMs: 0, template: UNIQUE_IDS });
    await create(RECORD);
    const failed = outcomeOf(bridge.provision(work()));
    await offered(kinds.TEARING_DOWN);
    await destroy(RECORD);
    expect(await failed).toContain('the next attempt creates another');
    expect([...stored.keys()]).toEqual([]);
  });
});

test('a provider cannot start on a request that was withdrawn before it had a record', async () => {
  const { bridge, offered, create } = await startBridge();
  const lease = new AbortController();
  const provisioned = outcomeOf(bridge.provision(work(undefined, lease.signal)));
  await offered(kinds.RUNNING);
  lease.abort();
  await provisioned;
  await bridge.deprovision(work());
  await expect(create(STATUS)).rejects.toThrow('NOT_FOUND');
});

test("a failed step fails the attempt without its token, and the next attempt keeps the provider's record", async () => {
  const { bridge, offered, report, get } = await startBridge();
  const failed = outcomeOf(bridge.provision(work()));
  await offered(kinds.RUNNING);
  await report({ stage: Stage.FAILED, error: 'no room for jointoken=v2%3AeyJleHRyYV9kYXRhIjp7' });
  expect(await failed).toMatch(/no room for jointoken=\[redacted\]$/);
  expect(bridge.problem).toBe(`${NAME}: no room for jointoken=[redacted]`);
  void outcomeOf(bridge.provision(work()));
  await until('the error is cleared', async () => {
    const { spec } = (await get(STATUS)) as kinds.StoredResource;
    return RequestStatusSpec.decode(spec.protoSpec).stage === Stage.PROVISIONING;
  });
  expect(await get(RECORD)).toBeDefined();
});

test('a machine that joined with another UUID than the provider reported is not accepted', async () => {
  const { bridge, offered, report } = await startBridge();
  const provisioned = outcomeOf(bridge.provision(work(UUID)));
  await offered(kinds.RUNNING);
  await report({ stage: Stage.PROVISIONED, machineId: UUID.replace(/1$/, '2') });
  expect(await provisioned).toContain(`but machine ${UUID} joined with its token`);
});

test('a VM whose token was revoked before it joined, and whose ID is never reused, is deleted before another is requested', async () => {
  const first = await startBridge();
  void outcomeOf(first.bridge.provision(work()));
  await first.offered(kinds.RUNNING);
  await first.report({ stage: Stage.PROVISIONED });
  await first.stop();

  const { bridge, offered, destroy, get } = await startBridge({ secret: 'qk_two', template: UNIQUE_IDS });
  void outcomeOf(bridge.provision(work()));
  await offered(kinds.TEARING_DOWN);
  await Promise.all([STATUS, RECORD].map(destroy));
  await offered(kinds.RUNNING);
  const { spec } = (await get({ ...kinds.JOIN_CONFIG, id: 'p1' })) as kinds.StoredResource;
  expect(JoinConfigSpec.decode(spec.protoSpec).joinToken).toBe('qk_two');
});

test("a template that the provider's schema rejects is a problem from the start, and creates nothing", async () => {
  const { bridge } = await startBridge({ template: 'data: { cpu: 1 }' });
  expect(bridge.problem).toContain("does not match the provider's schema: cores");
  await expect(bridge.provision(work())).rejects.toMatchObject({ code: 'INVALID_CONFIG' });
  expect([...stored.keys()]).toEqual([]);
});

test("the API refuses unsigned calls, and writes that break COSI's rules", async () => {
  const { call, create, destroy, get } = await startBridge();
  const joinConfig = { ...kinds.JOIN_CONFIG, id: 'p1' };
  await expect(call(StateService.get, { ...joinConfig, options: undefined }, false)).rejects.toThrow(
    'UNAUTHENTICATED',
  );
  await expect(create(REQUEST)).rejects.toThrow('PERMISSION_DENIED');
  await expect(destroy(joinConfig)).rejects.toThrow('PERMISSION_DENIED');
  await create(RECORD);
  await expect(create(RECORD)).rejects.toThrow('ALREADY_EXISTS');
  const { metadata, spec } = (await get(RECORD)) as kinds.StoredResource;
  const newResource = { metadata: { ...metadata, finalizers: ['kept'] }, spec };
  const update = (owner = '', expectedPhase?: string) =>
    call(StateService.update, { newResource, options: { owner, expectedPhase } });
  await expect(update('other')).rejects.toThrow('PERMISSION_DENIED');
  await expect(update('', kinds.TEARING_DOWN)).rejects.toThrow('INVALID_ARGUMENT');
  expect((await update()).resource?.metadata?.version).toBe('2');
  await expect(update()).rejects.toThrow('FAILED_PRECONDITION');
  await expect(destroy(RECORD)).rejects.toThrow('FAILED_PRECONDITION');
});

test("the provider gets its ID and its own variables but not the agent's, and its output is redacted", async () => {
  const { lines } = await startBridge();
  await until('the output is logged', () => lines.join().includes('provider output'));
  expect(lines.join()).toContain('"[redacted] [redacted] [] own --id=p1"');
});
