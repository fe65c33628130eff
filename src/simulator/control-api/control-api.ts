import { timingSafeEqual, createHash } from 'node:crypto';
import http from 'node:http';
import { z } from 'zod';
import { readAtMost } from '../../platform/plumbing/read-at-most';
import { listenOn } from '../../platform/plumbing/sockets';
import { FAULT_KINDS, RELEASE_FAULTS } from '../machine/faults';
import { answerFactoryCall, type ControlResponse } from '../image-factory/answer-factory-call';
import { POWER_SWITCHES, PutMachineBody, talosVersion, text } from './control-api-types';
import { UnsupportedMachineError, type DataCenter } from './data-center';
import { DAY_MS } from '../units';

const MAX_BODY = 64 * 1024;
export const FACTORY_PATH = '/image-factory/';

const PartitionBody = z.strictObject({ site: z.string().min(1).optional() });

const FaultBody = z.strictObject({
  machine: text.optional(),
  kind: z.enum(FAULT_KINDS),
  delayMs: z.number().int().min(0).max(600_000).optional(),
});
const AgeBody = z.strictObject({ machine: text, days: z.number().min(0).max(3_650) });
const ReleaseFaultBody = z.strictObject({ talosVersion, kind: z.enum([...RELEASE_FAULTS, 'none']) });
const PowerBody = z.strictObject({ action: z.enum(POWER_SWITCHES) });
const RemovalQuery = z.object({
  onlyIfStopped: z.stringbool().default(false),
  keepDiskSeconds: z.coerce.number().int().nonnegative().default(0),
});

export interface RunningControlApi {
  readonly port: number;
  close(): Promise<void>;
}

export async function startControlApi(
  dataCenter: DataCenter,
  host: string,
  port: number,
  token: string,
): Promise<RunningControlApi> {
  const server = http.createServer((request, response) => {
    void respond(dataCenter, token, request).then(({ code, body }) => {
      response.writeHead(code, { 'content-type': 'application/json' });
      response.end(body === undefined ? undefined : JSON.stringify(body));
    });
  });
  return {
    port: await listenOn(server, { port, host }),
    close: async () => {
      server.closeAllConnections();
      await new Promise<void>((resolve) => server.close(() => resolve()));
    },
  };
}

async function respond(
  dataCenter: DataCenter,
  token: string,
  request: http.IncomingMessage,
): Promise<ControlResponse> {
  try {
    const url = new URL(request.url ?? '/', 'http://simulator');
    if (url.pathname === '/healthz') {
      return { code: 200, body: { ok: true } };
    }
    if (url.pathname.startsWith(FACTORY_PATH)) {
      const path = url.pathname.slice(FACTORY_PATH.length);
      return await answerFactoryCall(dataCenter.imageFactory, request.method ?? 'GET', path, () =>
        readText(request),
      );
    }
    if (!isAuthorized(request, token)) {
      return problem(401, 'the bearer token is missing or wrong');
    }
    return await route(dataCenter, request.method ?? 'GET', url, () => readJson(request));
  } catch (error) {
    if (error instanceof z.ZodError) {
      return problem(400, z.prettifyError(error));
    }
    if (error instanceof UnsupportedMachineError) {
      return problem(400, error.message);
    }
    if (error instanceof SyntaxError) {
      return problem(400, 'the body is not JSON');
    }
    return problem(500, error instanceof Error ? error.message : String(error));
  }
}

function cutOff({ partition }: DataCenter, site: string | undefined): ControlResponse {
  partition?.cutOff(site);
  return partition === undefined
    ? problem(409, 'start the simulator with SIMULATOR_PARTITIONS=true')
    : { code: 204 };
}

function ageMachine(dataCenter: DataCenter, { machine, days }: z.output<typeof AgeBody>): ControlResponse {
  return dataCenter.age(machine, days * DAY_MS)
    ? { code: 204 }
    : problem(404, `there is no machine ${machine}`);
}

/** It applies to the components that start afterwards, until the simulator restarts. */
function breakRelease(
  { brokenReleases }: DataCenter,
  { talosVersion, kind }: z.output<typeof ReleaseFaultBody>,
): ControlResponse {
  const version = talosVersion.replace(/^v/, '');
  if (kind === 'none') {
    brokenReleases.delete(version);
  } else {
    brokenReleases.set(version, kind);
  }
  return { code: 204 };
}

async function route(
  dataCenter: DataCenter,
  method: string,
  url: URL,
  body: () => Promise<unknown>,
): Promise<ControlResponse> {
  const [, collection = '', encoded] = url.pathname.split('/');
  const call = `${method} /${collection}`;
  if (call === 'GET /') {
    return { code: 200, body: dataCenter.info() };
  }
  if (call === 'PUT /faults') {
    const { machine, ...fault } = FaultBody.parse(await body());
    const found = await dataCenter.setFault(
      machine,
      fault.delayMs === undefined ? { kind: fault.kind } : { kind: fault.kind, delayMs: fault.delayMs },
    );
    return found ? { code: 204 } : problem(404, `there is no machine ${machine}`);
  }
  if (call === 'POST /age') {
    return ageMachine(dataCenter, AgeBody.parse(await body()));
  }
  if (call === 'PUT /release-faults') {
    return breakRelease(dataCenter, ReleaseFaultBody.parse(await body()));
  }
  if (call === 'PUT /partition') {
    return cutOff(dataCenter, PartitionBody.parse(await body()).site);
  }
  if (call === 'DELETE /expired-disks') {
    dataCenter.keptDisks.removeExpired();
    return { code: 204 };
  }
  if (collection !== 'machines') {
    return problem(404, 'not found');
  }
  if (encoded === undefined || encoded === '') {
    if (method !== 'GET') {
      return problem(405, 'method not allowed');
    }
    return { code: 200, body: { machines: dataCenter.list(url.searchParams.get('site') ?? undefined) } };
  }
  return routeMachine(dataCenter, method, decodeURIComponent(encoded), url, body);
}

async function routeMachine(
  dataCenter: DataCenter,
  method: string,
  ref: string,
  url: URL,
  body: () => Promise<unknown>,
): Promise<ControlResponse> {
  if (method === 'POST' && url.pathname.split('/')[3] === 'power') {
    await dataCenter.switchPower(ref, PowerBody.parse(await body()).action);
    return routeMachine(dataCenter, 'GET', ref, url, body);
  }
  switch (method) {
    case 'GET': {
      const machine = dataCenter.find(ref);
      return machine === undefined
        ? problem(404, `there is no machine ${ref}`)
        : { code: 200, body: machine };
    }
    case 'PUT': {
      const { created, machine } = await dataCenter.put(ref, PutMachineBody.parse(await body()));
      return { code: created ? 201 : 200, body: machine };
    }
    case 'DELETE':
      return (await dataCenter.remove(ref, RemovalQuery.parse(Object.fromEntries(url.searchParams))))
        ? { code: 204 }
        : problem(409, `machine ${ref} is running`);
    default:
      return problem(405, 'method not allowed');
  }
}

function problem(code: number, error: string): ControlResponse {
  return { code, body: { error } };
}

function isAuthorized(request: http.IncomingMessage, token: string): boolean {
  const digest = (value: string): Buffer => createHash('sha256').update(value).digest();
  return timingSafeEqual(digest(request.headers.authorization ?? ''), digest(`Bearer ${token}`));
}

async function readJson(request: http.IncomingMessage): Promise<unknown> {
  return JSON.parse(await readText(request)) as unknown;
}

async function readText(request: http.IncomingMessage): Promise<string> {
  const body = await readAtMost(request, MAX_BODY);
  if (body === undefined) {
    throw new SyntaxError('too large');
  }
  return body.toString('utf8');
}
