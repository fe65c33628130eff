/** The results of a template's health checks before one step of a rollout. Times are epoch milliseconds. */
export interface HealthCheckRound {
  /** Identifies the rollout step that the health check results apply to. */
  readonly round: string;
  readonly results: readonly HealthCheckResult[];
}

export interface HealthCheckResult {
  readonly name: string;
  readonly state: 'running' | 'passed' | 'failed';
  readonly message: string;
  readonly startedAt: number;
  readonly checkedAt: number;
}
