/** What an installation needs from outside its Kubernetes cluster: DNS, a public CA, PostgreSQL, a bucket and an Image Factory. */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { connect } from 'node:net';
import { pipeline } from 'node:stream';
import { createServer, type TlsOptions } from 'node:tls';
import { Client } from 'pg';
import S3rver from 's3rver';
import { forwardPort } from '../../../src/simulator/link/forward-port';
import { CLOUD_URL } from '../../network/support/cloud';
import { daemon, QUORATE, sh } from '../../network/support/hosts';
import { writeFile } from '../../network/support/node-files';

export const ZONE = 'quorate.test';
/** Machines can read it too. */
export const CA_FILE = '/run/sandbox/ca.crt';
export const BUCKET = { name: 'backups', url: `http://s3.${ZONE}:9000`, key: 'S3RVER' } as const;
const CA_KEY = '/run/tmp/ca.key';
const NEW_KEY = '-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes';

/** The tutorial's records, except that of discovery, whose URL the sandbox sets. The wildcard also covers the services of this file. */
export const ADDRESSES = { ingress: '192.0.2.3', machines: '192.0.2.4', wildcard: QUORATE } as const;

export async function startDns(): Promise<void> {
  const { ingress, machines, wildcard } = ADDRESSES;
  const records = [
    '@ SOA ns admin 1 60 60 60 60',
    `@ A ${ingress}`,
    `machines A ${machines}`,
    `* A ${wildcard}`,
  ];
  const zone = writeFile('/run/tmp/zone', `$TTL 60\n${records.join('\n')}\n`);
  const corefile = `${ZONE} {\n bind ${QUORATE}\n file ${zone}\n}\n. {\n bind ${QUORATE}\n template ANY ANY {\n rcode NXDOMAIN\n }\n}\n`;
  await sh(`ip address add ${ingress}/24 dev wan; ip address add ${machines}/24 dev wan`);
  daemon(['coredns', '-conf', writeFile('/run/tmp/Corefile', corefile)], '/run/tmp/dns.log');
  await sh(`mount --bind ${writeFile('/run/tmp/resolv.conf', `nameserver ${QUORATE}\n`)} /etc/resolv.conf`);
}

export async function createCa(): Promise<void> {
  await sh(`openssl req -x509 ${NEW_KEY} -subj /CN=test-ca -keyout ${CA_KEY} -out ${CA_FILE}`);
}

/** The data of a TLS Secret. */
export type TlsData = Record<'tls.crt' | 'tls.key', string>;

export const tlsOptions = (data: TlsData): TlsOptions => ({
  cert: atob(data['tls.crt']),
  key: atob(data['tls.key']),
});

export async function issueCertificate(names: readonly string[]): Promise<TlsData> {
  const pem =
    await sh(`openssl req -x509 ${NEW_KEY} -CA ${CA_FILE} -CAkey ${CA_KEY} -keyout - -subj /CN=server \
    -addext basicConstraints=CA:false -addext 'subjectAltName=${names.map((name) => `DNS:${name}`).join()}'`);
  const split = pem.indexOf('-----BEGIN CERTIFICATE');
  return { 'tls.key': btoa(pem.slice(0, split)), 'tls.crt': btoa(`${pem.slice(split)}\n`) };
}

/** Serves the simulator's Image Factory with TLS. */
export async function publishImageFactory(): Promise<void> {
  const port = Number(new URL(CLOUD_URL).port);
  const server = createServer(tlsOptions(await issueCertificate([`factory.${ZONE}`])), (client) =>
    pipeline(client, connect(port, '127.0.0.1'), client, () => client.destroy()),
  );
  await once(server.listen(port, QUORATE), 'listening');
}

export async function startBucket(): Promise<void> {
  await new S3rver({
    address: QUORATE,
    port: Number(new URL(BUCKET.url).port),
    silent: true,
    vhostBuckets: false,
    directory: '/run/tmp/bucket',
    configureBuckets: [{ name: BUCKET.name, configs: [] }],
  }).run();
}

/** A server with PostgreSQL's default settings, whose database belongs to a role that is no superuser. */
export class Database {
  readonly address = `db.${ZONE}/quorate`;
  readonly owner = 'owner:secret';

  private constructor(private readonly superuserUrl: string) {}

  static async start(): Promise<Database> {
    const [url] = (await once(fork('test/support/own-postgres.mjs', ['/run/tmp/postgres']), 'message')) as [
      string,
    ];
    await forwardPort({ host: QUORATE, port: 5432 }, { host: '127.0.0.1', port: Number(new URL(url).port) });
    const database = new Database(url);
    await database.run("CREATE ROLE owner LOGIN CREATEROLE PASSWORD 'secret'");
    await database.empty();
    return database;
  }

  /** Leaves what a new server would have. */
  empty(): Promise<void> {
    return this.run(
      'DROP DATABASE IF EXISTS quorate WITH (FORCE)',
      'DROP ROLE IF EXISTS quorate_app, quorate_system',
      'CREATE DATABASE quorate OWNER owner',
    );
  }

  private async run(...statements: string[]): Promise<void> {
    const client = new Client(this.superuserUrl);
    await client.connect();
    try {
      for (const statement of statements) {
        await client.query(statement);
      }
    } finally {
      await client.end();
    }
  }
}
