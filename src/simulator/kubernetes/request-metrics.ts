/** The request metrics of the simulated API server, under the real server's names. */
import { Counter, Histogram, Registry } from 'prom-client';
import type { IncomingMessage, ServerResponse } from 'node:http';

export class RequestMetrics {
  private readonly registry = new Registry();
  private readonly requests = new Counter({
    name: 'apiserver_request_total',
    help: 'Requests to the simulated API server.',
    labelNames: ['code', 'verb'],
    registers: [this.registry],
  });
  private readonly durations = new Histogram({
    name: 'apiserver_request_duration_seconds',
    help: 'Latency of the simulated API server.',
    labelNames: ['verb'],
    buckets: [0.005, 0.025, 0.05, 0.1, 0.2, 0.4, 1, 5, 60],
    registers: [this.registry],
  });

  observe({ method = '', url = '' }: IncomingMessage, response: ServerResponse): void {
    const verb = /[?&]watch=(?:true|1)/.test(url) ? 'WATCH' : method;
    const stop = this.durations.startTimer({ verb });
    response.once('close', () => {
      stop();
      this.requests.inc({ code: response.statusCode, verb });
    });
  }

  text(): Promise<string> {
    return this.registry.metrics();
  }
}
