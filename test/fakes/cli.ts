/** A CLI that is logged in to a fake server as tenant acme, in a folder with the template shop.yaml. */
import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { FakeApiServer } from './api-server';
import { FakeTerminal } from './terminal';

export const CLUSTER = {
  id: 'c-1',
  name: 'shop',
  managed: true,
  size: 'xs',
  talosVersion: '1.13.9',
  kubernetesVersion: '1.36.0',
  state: 'Ready',
  conditions: [
    {
      type: 'Ready',
      status: 'True',
      reason: 'Ready',
      message: '',
      lastTransitionTime: '2026-06-01T11:00:00Z',
    },
    {
      type: 'EtcdHealthy',
      status: 'False',
      reason: 'NoQuorum',
      message: '1 of 3 answers',
      lastTransitionTime: '2026-06-01T11:00:00Z',
    },
  ],
  endpoint: 'shop.example',
  createdAt: '2026-06-01T11:00:00.000Z',
  deleteRequestedAt: null,
  deletionProtection: false,
  expiresAt: null,
  expiryBlocker: null,
  pause: null,
  verdict: { status: 'unknown', reason: 'NotProbed' },
  runningVersions: { talos: ['1.13.9'], kubernetes: ['1.36.0'] },
  backup: { newestAt: null, intervalSeconds: 0, wantedIntervalSeconds: 0, lastFailure: null, transfer: null },
  pools: [],
};
export const MACHINE = {
  name: 'shop-cp-1',
  set: 'control-planes',
  role: 'control-plane',
  managed: true,
  state: 'Running',
  ready: true,
  talosVersion: '1.13.9',
  message: '',
  marks: [],
  createdAt: '2026-06-01T11:00:00.000Z',
};
export const TEMPLATE =
  'kind: Cluster\nname: shop\npatches:\n  - file: ./patches/a.yaml\n  - file: ../secret.yaml\n  - file: link.yaml\n---\nkind: ControlPlane\nmanaged: {enabled: true, size: xs}\n';

export const PREVIEW = {
  cluster: 'shop',
  managed: true,
  action: 'update',
  changes: [],
  warnings: [],
  violations: [],
  groups: [],
  consequences: [],
  effects: [],
  token: 'tok',
};

export function useCli(receive: (cli: { server: FakeApiServer; terminal: FakeTerminal }) => unknown): void {
  let server: FakeApiServer;
  let terminal: FakeTerminal;

  beforeEach(async () => {
    server = await FakeApiServer.start();
    terminal = new FakeTerminal();
    terminal.env = {
      ...terminal.env,
      QUORATE_ENDPOINT: server.url,
      QUORATE_TOKEN: 't0ken',
      QUORATE_TENANT: 'acme',
    };
    writeFileSync(path.join(terminal.cwd, 'shop.yaml'), TEMPLATE);
    mkdirSync(path.join(terminal.cwd, 'patches'));
    writeFileSync(path.join(terminal.cwd, 'patches/a.yaml'), 'machine: {}\n');
    receive({ server, terminal });
  });

  afterEach(async () => {
    terminal.remove();
    await server.stop();
  });
}
