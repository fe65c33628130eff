// A real etcd, API server, controller manager and scheduler on loopback, and the clients that an add-on brings. Linux only.
import fs from 'node:fs';
import https from 'node:https';
import { createRequire } from 'node:module';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import { freePort } from './ports.mjs';

const require = createRequire(import.meta.url);
const { SupervisedProcess } = require('../src/platform/supervised-process.ts');
const { BinaryResolver } = require('../src/simulator/binaries/binary-resolver.ts');
const { readBinarySettings } = require('../src/simulator/binaries/binary-settings.ts');
const { checkConfig } = require('../src/simulator/config/validate-config.ts');
const {
  keyPairOf,
  renderComponent,
  trustedCas,
} = require('../src/simulator/control-plane/render-component.ts');
const { socketUrl } = require('../src/simulator/etcd/client-socket.ts');
const { RealEtcd } = require('../src/simulator/etcd/real-etcd.ts');
const { processesIn } = require('../src/simulator/machine/process-usage.ts');
const { issueClientCertificate } = require('../src/simulator/pki/kubernetes-certificates.ts');
const {
  generatedCrd,
  generatedPod,
  generatedSecret,
  groupOf,
} = require('../test/support/generated-objects.ts');
const { NO_DOWNLOADS } = require('../test/support/real-kubernetes.ts');
const { newSecrets, renderConfig, temporaryDirectory, until } = require('../test/support/simulated-cloud.ts');

export const KUBERNETES = '1.34.3';
const TALOS_MINOR = 13;
const WAIT_MS = 10 * 60_000;
const SECRETS_PER_MB = 20;
const COMPONENTS = ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler'];

/** @typedef {{ crds: number, pods: number, secretMb: number }} Load */

export class LoadedControlPlane {
  /** @type {Load} */
  load = { crds: 0, pods: 0, secretMb: 0 };
  #folder = temporaryDirectory();
  #programs = [];
  #watches = new Map();
  #setup;

  async create() {
    const binaries = new BinaryResolver(readBinarySettings({ ...process.env, ...NO_DOWNLOADS }));
    const rendered = renderConfig(await newSecrets(), 'cp-1', { kubernetesVersion: KUBERNETES });
    const { config } = checkConfig(rendered, TALOS_MINOR);
    const { certPem, keyPem } = await issueClientCertificate(
      keyPairOf(config.cluster.ca),
      'bench',
      'system:masters',
    );
    const dataDir = path.join(this.#folder.dir, 'etcd');
    const seat = { name: 'cp-1', dataDir, clientPort: await freePort(), peerPort: await freePort() };
    this.#setup = {
      config,
      bin: await binaries.kubernetes(KUBERNETES),
      agent: new https.Agent({ keepAlive: true, ca: trustedCas(config), cert: certPem, key: keyPem }),
      port: await freePort(),
      etcdUrl: socketUrl(seat.clientPort),
      etcd: await new RealEtcd(await binaries.etcd()).bootstrap(seat),
    };
  }

  /** Starts the three components again on the same data. @param {number} [limitBytes] the API server's GOMEMLIMIT */
  async restart(limitBytes) {
    await this.#stopComponents();
    const { port, etcdUrl } = this.#setup;
    const env = limitBytes === undefined ? {} : { GOMEMLIMIT: String(limitBytes) };
    // Profiling lets the benchmark ask for a garbage collection.
    await this.#launch('kube-apiserver', port, etcdUrl, ['--profiling=true'], env);
    await until('the API server is ready', () => this.#call('GET', '/readyz'), WAIT_MS);
    for (const name of COMPONENTS.slice(1)) {
      await this.#launch(name, await freePort(), `https://127.0.0.1:${port}`, ['--leader-elect=false']);
    }
    const account = '/api/v1/namespaces/default/serviceaccounts/default';
    await until('the default service account exists', () => this.#call('GET', account), WAIT_MS);
  }

  /** @param {Load} load */
  async growTo(load) {
    const { crds, pods, secretMb } = this.load;
    for (let n = crds; n < load.crds; n += 1) {
      await this.#call('POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', generatedCrd(n));
    }
    for (let n = pods; n < load.pods; n += 1) {
      await this.#call('POST', '/api/v1/namespaces/default/pods', generatedPod(n));
    }
    for (let n = secretMb * SECRETS_PER_MB; n < load.secretMb * SECRETS_PER_MB; n += 1) {
      await this.#call(
        'POST',
        '/api/v1/namespaces/default/secrets',
        generatedSecret(n, 1e6 / SECRETS_PER_MB),
      );
    }
    this.load = load;
  }

  /** Watches every custom kind as its controller would, and reads what kubectl and Helm read. */
  async use() {
    const groups = new Set();
    for (let n = 0; n < this.load.crds; n += 1) {
      groups.add(groupOf(n));
      const kind = `/apis/${groupOf(n)}/v1/kind${n}s`;
      if (!this.#watches.has(kind)) {
        await until(`${kind} is served`, () => this.#call('GET', kind), WAIT_MS);
        const watch = await this.#send('GET', `${kind}?watch=true&resourceVersion=0`);
        this.#watches.set(kind, watch.on('error', () => undefined).resume());
      }
    }
    const documents = ['/openapi/v2', ...[...groups].map((group) => `/openapi/v3/apis/${group}/v1`)];
    for (const read of [...documents, '/api/v1/pods', '/api/v1/secrets']) {
      await until(`${read} is served`, () => this.#call('GET', read), WAIT_MS);
    }
  }

  /** Two collections also empty Go's pools of reusable buffers. @returns {Promise<number>} */
  async liveHeapBytes() {
    await this.#call('GET', '/debug/pprof/heap?gc=1');
    await this.#call('GET', '/debug/pprof/heap?gc=1');
    return Number(/^go_gc_heap_live_bytes (\S+)$/m.exec(await this.#call('GET', '/metrics'))?.[1]);
  }

  /** @type {(name: string) => Promise<{ cpuSeconds: number, peakBytes: number }>} */
  async usageOf(name) {
    const processes = await processesIn(path.join(this.#folder.dir, name));
    const { pid, cpuSeconds } = processes.reduce((a, b) => (a.memoryBytes > b.memoryBytes ? a : b));
    const peakKib = /^VmHWM:\s+(\d+)/m.exec(fs.readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1];
    return { cpuSeconds, peakBytes: Number(peakKib) * 1024 };
  }

  async remove() {
    await this.#stopComponents();
    this.#setup?.agent.destroy();
    await this.#setup?.etcd.stop('kill');
    this.#folder.remove();
  }

  async #launch(name, port, upstreamUrl, flags, env = {}) {
    const { config, bin } = this.#setup;
    const dir = path.join(this.#folder.dir, name);
    const args = await renderComponent(name, config, { dir, port, upstreamUrl, talosMinor: TALOS_MINOR });
    this.#programs.push(
      new SupervisedProcess([path.join(bin, name), ...args, ...flags], () => undefined, env),
    );
  }

  async #stopComponents() {
    this.#watches.forEach((watch) => watch.destroy());
    this.#watches.clear();
    await Promise.all(this.#programs.splice(0).map((program) => program.stop('kill')));
  }

  #send(method, url, body) {
    const { port, agent } = this.#setup;
    const headers = { 'content-type': 'application/json' };
    return new Promise((resolve, reject) => {
      const request = https.request({ host: '127.0.0.1', port, agent, method, path: url, headers }, resolve);
      request.on('error', reject).end(body && JSON.stringify(body));
    });
  }

  async #call(method, url, body) {
    const response = await this.#send(method, url, body);
    const content = await text(response);
    if (response.statusCode >= 300) throw new Error(`${method} ${url}: ${content.slice(0, 300)}`);
    return content;
  }
}
