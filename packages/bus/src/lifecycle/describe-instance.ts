import { hostname } from 'node:os'
import { env, pid } from 'node:process'
import { consoleLogger, uuidV7 } from '@litebus/core'
import { definedOptions, isolateLogger, type Finding, type ServiceInstance } from '@litebus/core/adapter'
import type { HostedPart } from '@litebus/host'
import type { Ingress } from '@litebus/ingress'
import type { ConfiguredProcessor, Worker } from '../engines.ts'
import { groupsWithOwnRetention } from '../features/retention/group-retention.ts'
import { valuesOf, type BusPlan } from '../plan.ts'
import type { TopologyWatch } from '../features/streams/topology-watch.ts'
import { subscriptionsOf } from '../subscriptions/subscriptions.ts'
import type { Monitor } from './monitor.ts'
import type { Scheduler } from '../features/timers/scheduler.ts'

const noNotifications: Finding = {
  check: 'pooler',
  severity: 'warning',
  problem:
    'Notifications do not arrive, as behind a pooler in transaction mode. Messages wait for the next poll, and after a crash for their lease to expire.',
  remedy: 'Set listen in postgresStorage to a direct connection.',
}

interface InstanceParts {
  readonly workers: readonly Worker[]
  readonly relays: readonly ConfiguredProcessor[]
  readonly ingresses: ReadonlyMap<string, Ingress>
  readonly scheduler: Scheduler | undefined
  readonly monitor: Monitor
  readonly watch: TopologyWatch | undefined
}

/** Returns a function that describes a bus in its current state, for the other instances and for operators. */
export function describeInstance<TTransaction>(
  plan: BusPlan<TTransaction>,
  { workers, relays, ingresses, scheduler, monitor, watch }: InstanceParts,
): () => ServiceInstance {
  const { service, version, transport, publishes, sendOnly, worker, relay, clock } = plan.options
  const ofGroups = groupsWithOwnRetention(plan).map(({ options: { retention } }) =>
    retention === false ? { retentionMs: Number.MAX_SAFE_INTEGER } : retention,
  )
  const retentions = [plan.groups[0]?.options.retention, relay?.retention, ...ofGroups].flatMap(
    (retention) => (typeof retention === 'object' ? (retention.retentionMs ?? []) : []),
  )
  const profile = definedOptions<ServiceInstance>({
    id: uuidV7(),
    service,
    host: hostname(),
    pid,
    version: version ?? env['npm_package_version'],
    startedAt: new Date(clock.now()).toISOString(),
    retentionMs: retentions.length === 0 ? undefined : Math.max(...retentions),
    groups: sendOnly ? [] : plan.groups.filter(({ handlers }) => handlers.length > 0).map(({ name }) => name),
    subscriptions: subscriptionsOf(plan),
    leases: workers.flatMap(({ group, handles }) => handles.map((selector) => ({ ...selector, group }))),
    marksReplays: true,
    startsTimers: plan.storage.inbox.startTimers !== undefined,
    sources: sendOnly ? [] : plan.sources.map((source) => transport?.readerOf?.(source) ?? source),
    // A worker with a filter takes no messages of others.
    handles: sendOnly || worker?.contracts !== undefined ? [] : valuesOf(plan.handled, 'name'),
    sends: transport === undefined ? [] : valuesOf([...plan.routed, ...plan.commands, ...publishes], 'name'),
  })
  return () => ({
    ...profile,
    downParts: monitor.downParts(),
    processors: [...workers, ...relays].flatMap(({ engine }) => engine.report?.() ?? []),
    schedules: scheduler?.digests ?? [],
    holdsTimers: scheduler?.holdsTimers() === true,
    pausedGroups: workers
      .filter(({ engine, group }) => engine.state === 'paused' && profile.groups?.includes(group))
      .map(({ group }) => group),
    findings: [
      ...(scheduler?.findings() ?? []),
      ...(plan.storage.inbox.isWorkSignalDegraded() ? [noNotifications] : []),
      ...[...ingresses.values()].flatMap((ingress) => ingress.findings?.() ?? []),
      ...(watch?.findings() ?? []),
    ],
  })
}

/**
 * Logs what a bus works on, once its last part has started. The default logger drops `info`, but prints this line for a
 * service that has called `run`. Scripts and tests stay silent.
 */
export function withStartLine<TTransaction>(
  part: HostedPart,
  { options, storage }: BusPlan<TTransaction>,
  queues: readonly string[],
  state: { readonly isRun?: boolean },
): HostedPart {
  return {
    ...part,
    async start(...values) {
      await part.start?.(...values)
      const level = options.logger === consoleLogger && state.isRun === true ? 'warn' : 'info'
      isolateLogger(options.logger)[level]('bus started', {
        service: options.service,
        schema: storage.operations?.schemaName?.(),
        queues: queues.join(', '),
      })
    },
  }
}
