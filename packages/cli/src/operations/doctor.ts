import { cancelledByOperator } from '@litebus/core/internal'
import type { Finding } from '@litebus/operations'
import { nameOfStall } from '@litebus/processing/internal'
import { kindOfPlace, otherInstallations, unselectedInstallations } from '../catalog.ts'
import { commandLine } from '../command-line.ts'
import { json as toJson, paragraph, plain } from '../terminal.ts'
import { withoutKnownTransport } from '../transport-location.ts'
import { alarmCommands, findSenders } from './alarms.ts'
import { describeFailingStep, findFailingSteps } from './failing-steps.ts'
import type { Invocation, Service } from './invocation.ts'
import { commandsFor } from './remedies.ts'

const recentHours = 24

/** Prints the findings with their remedies, and returns whether there are none except notes. */
export async function doctor(invocation: Invocation): Promise<boolean> {
  const { operations, terminal, json, settings } = invocation
  const findings = await operations.doctor()
  const isFromUrl = settings.exported === undefined
  // A migration would create a second, empty schema, in which every later check passes.
  const elsewhere =
    isFromUrl && findings.some(({ check }) => check === 'schema')
      ? await otherInstallations(settings)
      : undefined
  // The findings may be that the messages cannot be read.
  const commands = await commandsOf(findings, invocation).catch(() => undefined)
  const senders = findings.some(({ alarm }) => alarm?.receiver !== undefined)
    ? await findSenders(invocation).catch(() => [])
    : []
  const advised = await Promise.all(
    findings.map(async (finding) => ({
      ...finding,
      remedy: invocation.inScope(await withoutKnownTransport(finding.remedy, settings)),
      ...(finding.check === 'schema' && elsewhere),
      commands: finding.alarm
        ? alarmCommands(finding.alarm, invocation.scope, senders)
        : commands?.get(finding),
    })),
  )
  const paragraphs = advised.map(({ severity, check, problem, remedy, commands: lines = [] }) =>
    paragraph(`${severity} (${check}): ${problem}`, ...remedy.split('\n'), ...lines),
  )
  // These are no findings, since scripts rely on the exit code 0 of a service that retries. A finding names a store that cannot be read.
  const failingSteps = await findFailingSteps(invocation).catch(() => [])
  paragraphs.push(...failingSteps.map((one) => describeFailingStep(one, invocation.scope)))
  const enqueueCallers = await callersOfEnqueue(invocation)
  const recentDeadLetters = await countRecentDeadLetters(invocation)
  const hasDeadLetters =
    recentDeadLetters !== undefined ||
    (!json && paragraphs.length === 0 && (await hasOlderDeadLetters(invocation)))
  const withoutFindings = hasDeadLetters
    ? `There are dead letters, which ${commandLine('dead-letters groups', undefined, invocation.scope)} lists. The other checks have found nothing.`
    : 'No problems found.'
  terminal.out(
    json
      ? toJson({
          findings: advised,
          enqueueCallers,
          recentDeadLetters,
          ...(failingSteps.length > 0 && { failingSteps }),
        })
      : paragraphs.join('\n\n') || withoutFindings,
  )
  if (!json && recentDeadLetters !== undefined)
    terminal.err(
      `Dead letters from the last ${String(recentHours)} hours: ${String(recentDeadLetters)}. For their causes: ${commandLine('dead-letters groups', undefined, { from: `${String(recentHours)}h`, ...invocation.scope })}`,
    )
  const unchecked =
    !json && isFromUrl && elsewhere === undefined ? await unselectedInstallations(settings) : undefined
  if (unchecked !== undefined)
    terminal.err(
      plain(`Only the default ${kindOfPlace(settings)} was checked. This database also has: ${unchecked}`),
    )
  if (!json && enqueueCallers.length > 0)
    terminal.err(
      plain(`Besides the owner and superusers, these roles can call enqueue: ${enqueueCallers.join(', ')}.`),
    )
  if (!json && findings.length === 0 && (await operations.overview()).instances === 0)
    terminal.err('No instance is running, so the pooler, retention and queues were not checked.')
  return findings.every(({ isNote }) => isNote === true)
}

/**
 * Undefined if there are none, or if they cannot be read. They are not a finding, since scripts rely on the exit code 0 of a
 * service that works and has dead letters.
 */
async function countRecentDeadLetters({ operations }: Service): Promise<number | undefined> {
  const from = new Date(Date.now() - recentHours * 3_600_000)
  const overview = await operations.deadLetters
    .groups({ places: ['inbox', 'outbox'], from })
    .catch(() => undefined)
  const failed = overview?.groups.filter(({ failure }) => failure.code !== cancelledByOperator.code) ?? []
  return failed.length === 0 ? undefined : failed.reduce((sum, { count }) => sum + count, 0)
}

/** Messages that an operator has cancelled do not count. */
async function hasOlderDeadLetters({ operations }: Service): Promise<boolean> {
  const overview = await operations.overview().catch(() => undefined)
  return [overview?.inbox, overview?.outbox].some(
    (counts) => counts && counts.parked > (counts.cancelled ?? 0),
  )
}

/** A grant is no problem, so it is not a finding. The findings name a store that cannot be read. */
async function callersOfEnqueue({ storage }: Service): Promise<readonly string[]> {
  const only = storage.partitionView?.only
  const stores =
    storage.partitions === undefined
      ? [storage]
      : [...storage.partitions.stores].flatMap(([name, store]) => (name === (only ?? name) ? store : []))
  const lists = await Promise.all(
    stores.map(async ({ operations }) => (await operations.enqueueCallers?.().catch(() => [])) ?? []),
  )
  return [...new Set(lists.flat())]
}

/** The commands for each finding that reports a stall. */
async function commandsOf(
  findings: readonly Finding[],
  service: Service,
): Promise<ReadonlyMap<Finding, readonly string[]>> {
  const { operations, scope } = service
  const commands = new Map<Finding, readonly string[]>()
  if (!findings.some(({ check }) => check === 'workers')) return commands
  for (const stall of await operations.stalls()) {
    const finding = findings.find((one) => one.stall === nameOfStall(stall))
    if (finding === undefined) continue
    const { message, cause } = stall
    const item = message && (await operations.messages({ axis: message.axis, ids: [message.id] })).items[0]
    const list = commandLine(cause === 'schedule' ? 'schedules' : 'workers', undefined, scope)
    commands.set(finding, item === undefined ? [list] : await commandsFor(service, item))
  }
  return commands
}
