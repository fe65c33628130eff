/** A real Prometheus that discovers the demo tenant's control planes through Quorate. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePort } from '../../support/free-port';
import type { Installation } from './installation';

export interface Prometheus {
  /** The values of an instant query, at a time in milliseconds. */
  query(expression: string, at?: number): Promise<number[]>;
  stop(): Promise<void>;
}

export async function startPrometheus({
  dir,
  quickstart: { url, token },
}: Installation): Promise<Prometheus> {
  const authorization = { type: 'Bearer', credentials: token };
  const discovery = { url: `${url}/api/v1/tenants/demo/prometheus-targets`, authorization };
  const file = join(dir, 'prometheus.yml');
  writeFileSync(
    file,
    JSON.stringify({
      scrape_configs: [
        { job_name: 'quorate', scrape_interval: '5s', authorization, http_sd_configs: [discovery] },
      ],
    }),
  );
  const address = `127.0.0.1:${await freePort()}`;
  const child = spawn(
    'prometheus',
    [`--config.file=${file}`, `--storage.tsdb.path=${join(dir, 'tsdb')}`, `--web.listen-address=${address}`],
    { stdio: 'ignore' },
  );
  await once(child, 'spawn');
  const exited = once(child, 'exit');
  return {
    async query(query, at = Date.now()) {
      const response = await fetch(
        `http://${address}/api/v1/query?${new URLSearchParams({ query, time: String(at / 1000) }).toString()}`,
      );
      const { data } = (await response.json()) as { data: { result: { value: [number, string] }[] } };
      return data.result.map(({ value }) => Number(value[1]));
    },
    async stop() {
      child.kill('SIGKILL');
      await exited;
    },
  };
}
