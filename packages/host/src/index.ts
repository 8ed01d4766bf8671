export { createHost, type Host, type PartReport, type ShutdownReport } from './host.ts'
export { type HostedPart, type HostOptions, type RunOptions, type StopBudget } from './host-options.ts'
export { healthHandler, type HealthHandlerOptions } from './health-handler.ts'
export type { HealthReport } from './probe.ts'
