import { hostname } from 'node:os'
import { env, pid } from 'node:process'
import type { Finding, ServiceInstance } from '@litebus/core/adapter'
import { consoleLogger, definedOptions, isolateLogger } from '@litebus/core/internal'
import type { HostedPart } from '@litebus/host'
import { workflowTerms } from '@litebus/processing/internal'
import { valuesOf, type BusPlan } from '../plan/plan.ts'
import type { Runtime } from '../runtime/runtime.ts'
import { describeSends } from '../runtime/send-drafts.ts'
import { subscriptionsOf } from '../subscriptions/subscriptions.ts'
import type { Monitor } from './monitor.ts'

const noNotifications: Finding = {
  check: 'pooler',
  severity: 'warning',
  problem:
    'Notifications do not arrive, as behind a pooler in transaction mode. Messages wait for the next poll, and after a crash for their lease to expire.',
  remedy: 'Set listen in postgresStorage to a direct connection.',
}

/** Returns a function that describes a bus in its current state, for the other instances and for operators. */
export function describeInstance<TTransaction>(
  { plan, subscriptions, features, workers, relays, ingresses }: Runtime<TTransaction>,
  monitor: Monitor,
  id: string,
): () => ServiceInstance {
  const { service, version, transport, publishes, sendOnly, worker, clock } = plan.options
  const profile = definedOptions<ServiceInstance>({
    id,
    service,
    host: hostname(),
    pid,
    version: version ?? env['npm_package_version'],
    startedAt: new Date(clock.now()).toISOString(),
    groups: workers
      .map(({ group }) => group)
      .filter((group) => plan.groups.find(({ name }) => name === group)?.handlers.length !== 0),
    subscriptions: subscriptionsOf(plan),
    workflows: plan.groups.flatMap(({ name: group, handlers }) =>
      handlers
        .filter(({ acceptsSteps }) => acceptsSteps)
        .map(({ contract, name = contract.name, handle }) => {
          const { onCancel } = workflowTerms.get(handle) ?? {}
          return { contract: contract.name, group, name, ...(onCancel && { onCancel }) }
        }),
    ),
    leases: workers.flatMap(({ group, handles }) => handles.map((selector) => ({ ...selector, group }))),
    schedules: [],
    holdsTimers: false,
    sources: sendOnly ? [] : plan.sources.map((source) => transport?.readerOf?.(source) ?? source),
    // Instances compare their `handles` lists to detect a second service that would take their messages from the same
    // tables. A worker with the option `contracts` leases only the listed contracts, so it cannot take the messages
    // of another service. Its instance therefore reports an empty list.
    handles: sendOnly || worker?.contracts !== undefined ? [] : valuesOf(plan.handled, 'name'),
    sends: transport === undefined ? [] : valuesOf([...plan.routed, ...plan.commands, ...publishes], 'name'),
  })
  const current = (): ServiceInstance => ({
    ...profile,
    localSends: describeSends(plan, subscriptions),
    downParts: monitor.downParts(),
    processors: [...workers, ...relays].flatMap(({ engine }) => engine.report?.() ?? []),
    pausedGroups: workers
      .filter(({ engine, group }) => engine.state === 'paused' && profile.groups?.includes(group))
      .map(({ group }) => group),
    findings: [
      ...(plan.storage.inbox.isWorkSignalDegraded() ? [noNotifications] : []),
      ...[...ingresses.values()].flatMap((ingress) => ingress.findings?.() ?? []),
    ],
  })
  return () =>
    features.reduce((instance, { describe }) => {
      const { findings = [], ...fields } = describe?.() ?? {}
      return { ...instance, ...fields, findings: [...(instance.findings ?? []), ...findings] }
    }, current())
}

/**
 * Wraps the component (part) of a bus that starts last, so that the line "bus started" is logged once that component
 * has started.
 *
 * Services should print this line, while scripts and tests should not. The default logger hides `info`, so with that
 * logger the level is `warn` after `bus.run` (services) and `info` after `bus.start` (scripts and tests). With any
 * other logger, the level is always `info`.
 */
export function withStartLine<TTransaction>(
  part: HostedPart,
  { options, storage }: Pick<BusPlan<TTransaction>, 'options' | 'storage'>,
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
        schema: storage.given.operations.schemaName?.(),
        queues: queues.join(', '),
      })
    },
  }
}
