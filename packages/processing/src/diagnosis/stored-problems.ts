import type { Finding, LiveInstance } from '@litebus/core/adapter'
import {
  sqlRequestFacts,
  sqlRequests,
  unplacedMessages,
  readRetention,
  pauseOf,
  describeCount,
} from '@litebus/core/internal'
import { isServedBy } from './situation.ts'
import { readRecordedRetention } from './retention-notes.ts'
import { nameOfStall } from './find-stalls.ts'
import type { ProblemSource } from './problem-source.ts'
import { checkVersions } from './stored-versions.ts'
import { checkExpiry } from './dead-letter-expiry.ts'

const dayMs = 86_400_000
const axes = ['inbox', 'outbox'] as const

/** The problems that only a search of the tables finds. */
export async function storedProblems(
  source: ProblemSource,
  instances: readonly LiveInstance[],
): Promise<readonly Finding[]> {
  const checks = [
    checkWorkers,
    checkSagas,
    checkReplays,
    checkVersions,
    checkOmittedVersions,
    checkRetention,
    checkExpiry,
    ...(source.isPartition === true ? [checkUnplaced] : []),
  ]
  const findings: Finding[] = []
  for (const check of checks) findings.push(...(await check(source, instances)))
  return findings
}

async function checkSagas({ storage }: ProblemSource): Promise<readonly Finding[]> {
  const limit = 100
  const stuck = await storage.inbox.sagas.listStuck({ status: 'running' }, { limit })
  return [...Map.groupBy(stuck, ({ item }) => item.saga)].map(([saga, instances]) => {
    const count = `${stuck.length === limit ? 'at least ' : ''}${String(instances.length)}`
    const keys = instances.slice(0, 5).map(({ item }) => item.key)
    return {
      check: 'workers',
      severity: 'warning',
      problem: `Instances of the saga ${saga} have a dead letter, or wait for job reports that will not come: ${count}. Oldest keys: ${keys.join(', ')}.`,
      remedy:
        'List them with litebus sagas --stuck, and open one to see the cause. Redrive or skip the dead letter, or end the instance.',
    }
  })
}

async function checkReplays({ store: { replays } }: ProblemSource): Promise<readonly Finding[]> {
  const findings: Finding[] = []
  for (const { item } of await replays.list({ limit: 100 })) {
    const letter = item.isFinished ? undefined : await replays.blockerOf(item.id)
    if (letter !== undefined)
      findings.push({
        check: 'workers',
        severity: 'error',
        problem: `The replay ${item.id} waits for another replay, which the dead letter ${letter} of the outbox holds up.`,
        remedy: `Redrive the dead letter; a purge would drop it from both replays. Then run litebus replay --resume ${item.id}.`,
      })
  }
  return findings
}

async function checkWorkers(
  { store, storage, control }: ProblemSource,
  instances: readonly LiveInstance[],
): Promise<readonly Finding[]> {
  const findings: Finding[] = []
  for (const axis of axes) {
    const backlogs = await store.backlogs(axis)
    // Without any worker, messages may be waiting at the broker, unseen.
    const subscriptions =
      axis === 'inbox' && instances.every(({ groups = [] }) => groups.length === 0)
        ? await storage.subscriptions.list()
        : []
    const pauses = axis === 'inbox' ? await control.pauses() : []
    // A paused processor neither leases nor waits for work, so its backlog says nothing about it.
    const waiting = backlogs.filter(({ group, due }) => due > 0 && pauseOf(pauses, group) === undefined)
    const needed = [...subscriptions, ...waiting].map(({ group }) => group)
    for (const group of new Set(needed)) {
      const {
        due = 0,
        hasProcessor = false,
        isEstimate,
      } = backlogs.find((backlog) => backlog.group === group) ?? {}
      if (hasProcessor || instances.some((instance) => isServedBy(instance, axis, group))) continue
      findings.push({
        check: 'workers',
        severity: 'error',
        problem: `No running instance has ${axis === 'inbox' ? `the handler group ${group}` : 'a relay'}. Due in the ${axis}: ${describeCount(due, isEstimate)}.`,
        stall: nameOfStall({ cause: 'noWorker', message: { axis, group } }),
        remedy:
          axis === 'inbox'
            ? 'Start the service. If the group no longer exists, set removed or storedAs in groups, and cancel or purge its messages.'
            : 'Start the service.',
      })
    }
  }
  return findings
}

async function checkOmittedVersions({ storage }: ProblemSource): Promise<readonly Finding[]> {
  return (await storage.subscriptions.streams.list())
    .filter(({ fact, ageMs }) => fact === sqlRequestFacts.omittedVersion && ageMs < dayMs)
    .map(({ stream, value }) => ({
      check: 'workers',
      severity: 'warning',
      problem: `In the last 24 hours, enqueue was called for ${stream.slice(sqlRequests.prefix.length)} without a version. Its payloads were read as version 1, although the current one is ${String(value)}.`,
      remedy:
        'Pass version in each call, even if it is 1. The warnings in the log of the database name the calling functions.',
    }))
}

/** Judges by the stored rows, since another process than the bus may run retention. */
async function checkRetention(
  { store, storage }: ProblemSource,
  instances: readonly LiveInstance[],
): Promise<readonly Finding[]> {
  // Only a running instance reports the configured time.
  if (instances.length === 0) return []
  const recorded = await readRecordedRetention(storage.subscriptions.streams)
  const days = (ms: number): string => String(Math.floor(ms / dayMs))
  const findings: Finding[] = []
  for (const axis of axes) {
    const isDeleted = instances.some(({ deletesFrom }) => deletesFrom?.includes(axis) ?? true)
    if (recorded.get(axis)?.off === 1 && !isDeleted) continue
    const times = [...recorded].flatMap(([scope, own]) => (scope.startsWith(axis) ? own : []))
    const expectedMs = Math.max(
      ...[readRetention(), ...instances, ...times].map(({ retentionMs = 0 }) => retentionMs),
    )
    const ageMs = await store.oldestPayloadAgeMs(axis)
    if (ageMs > expectedMs + dayMs)
      findings.push({
        check: 'retention',
        severity: 'warning',
        problem: `The ${axis} keeps payloads that succeeded ${days(ageMs)} days ago; retention should delete them after ${days(expectedMs)}.`,
        remedy: `Check the logs and the load of the database. To keep them, set ${axis === 'inbox' ? 'worker' : 'relay'}.retention to false in all processes.`,
      })
  }
  return findings
}

async function checkUnplaced({ store }: ProblemSource): Promise<readonly Finding[]> {
  const { group } = unplacedMessages
  const tenants = await store.work.count('inbox', { group }, 'tenant')
  if (tenants.length === 0) return []
  const largest = tenants.slice(0, 5).map(({ name, count }) => `${JSON.stringify(name)} (${String(count)})`)
  return [
    {
      check: 'workers',
      severity: 'error',
      problem: `Received messages wait for the partition of their tenant: ${largest.join(', ')}${tenants.length > 5 ? ' and more' : ''}. The timers of a partition wait for its messages.`,
      remedy: `Add the tenants to partitionOf or, if their partition is down, restore it, and the messages continue by themselves. List them with litebus messages --handler-group ${group}. If a tenant is gone, erase it.`,
    },
  ]
}
