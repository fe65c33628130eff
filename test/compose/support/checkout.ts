/** A checkout of Quorate on the Docker host. */
import { readdirSync, readFileSync } from 'node:fs';
import { until } from '../../e2e/support/installation';
import { ROOT, Shell } from './shell';

export const SETTLE_MS = 5 * 60_000;

export class Checkout extends Shell {
  constructor(name: string) {
    super(name, 'host');
  }

  /** Replaces all files but .env with those of the working tree, or of a commit. */
  async check(commit?: string): Promise<void> {
    const archive =
      commit === undefined
        ? `git -C ${ROOT} ls-files -z --cached --others --exclude-standard | tar -c -C ${ROOT} --null --ignore-failed-read -T -`
        : `git -C ${ROOT} archive ${commit}`;
    await this.run(`find . -mindepth 1 -maxdepth 1 ! -name .env -exec rm -r {} +; ${archive} | tar -x`);
  }

  setting(name: string): string {
    return [...this.read('.env').matchAll(new RegExp(`^${name}=(.*)$`, 'gm'))].at(-1)?.[1] ?? '';
  }

  async waitForDoctor(): Promise<string> {
    return until('doctor passes', SETTLE_MS, () =>
      this.run('docker compose exec -T worker quorate-admin doctor'),
    );
  }

  sql(query: string): Promise<string> {
    const psql = '/opt/programs/bin/psql -h 127.0.0.1 -U postgres -Atc "$QUERY" quorate';
    return this.run(`docker compose exec -T -e PGPASSWORD postgres ${psql}`, {
      QUERY: query,
      PGPASSWORD: this.setting('POSTGRES_PASSWORD'),
    });
  }

  /** Removes the containers and volumes of every profile and Quorate's images, which leaves an empty host. */
  async removeAll(): Promise<void> {
    await this.run(
      'docker ps -aq | xargs -r docker rm -f; docker volume ls -q | xargs -r docker volume rm; docker network prune -f',
    );
    await this.run("docker images -q 'quorate*' | sort -u | xargs -r docker rmi -f");
  }

  /** The proportional set size of all containers but the databases, and of Docker's port proxies. */
  async memoryMiB(): Promise<number> {
    const containers = (await this.run("docker compose ps --format '{{.Service}} {{.ID}}'")).split('\n');
    const ids = containers
      .filter((line) => !/^(postgres|redis) /.test(line))
      .map((line) => line.split(' ')[1]);
    const firsts = await this.run(`docker inspect --format '{{.State.Pid}}' ${ids.join(' ')}`);
    const proxies = readdirSync('/proc').filter((pid) => readProc(pid, 'comm') === 'docker-proxy\n');
    const pids = [...firsts.split('\n').flatMap(withDescendants), ...proxies];
    const kib = pids.map((pid) => Number(/^Pss: +(\d+)/m.exec(readProc(pid, 'smaps_rollup'))?.[1] ?? 0));
    return Math.round(kib.reduce((sum, one) => sum + one, 0) / 1024);
  }
}

const withDescendants = (pid: string): string[] => [
  pid,
  ...readProc(pid, `task/${pid}/children`).split(' ').filter(Boolean).flatMap(withDescendants),
];

/** Empty for a process that has ended. */
function readProc(pid: string, file: string): string {
  try {
    return readFileSync(`/proc/${pid}/${file}`, 'utf8');
  } catch {
    return '';
  }
}
