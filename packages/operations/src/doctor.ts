import { readRetention, type Finding, type LiveInstance } from '@litebus/core/adapter'
import { findStalls, isServedBy, pauseOf, readSituation } from '@litebus/core/internal'
import { withoutAcknowledged } from './alarms.ts'
import { axes } from './arguments.ts'
import type { Context } from './options.ts'
import { checkVersions } from './versions.ts'
import { instanceUsers } from './workers.ts'

const dayMs = 86_400_000

/** Runs all checks, and returns the errors before the warnings. */
export async function runDoctor(context: Context): Promise<readonly Finding[]> {
  const { store, credentials } = context
  // If the instances cannot be read, `diagnose` finds out why.
  const users = [...(credentials?.application ?? []), ...(await instanceUsers(context).catch(() => []))]
  const findings = [...((await store.diagnose?.(users)) ?? [])]
  try {
    const instances = await store.instances()
    findings.push(
      ...(await withoutAcknowledged(context, reportedBy(instances))),
      ...(await checkWorkers(context, instances)),
      ...(await checkPauses(context)),
      ...(await checkProgress(context)),
      ...(await checkSagas(context)),
      ...(await checkReplays(context)),
      ...(await checkVersions(context, instances)),
      ...(await checkRetention(context, instances)),
    )
  } catch (error) {
    if (!findings.some(({ severity }) => severity === 'error')) throw error
    findings.push({
      check: 'workers',
      severity: 'warning',
      problem: 'Workers, pooler, retention and queues could not be checked.',
      remedy: 'Fix the errors, then run the checks again.',
    })
  }
  return findings.sort((a, b) => a.severity.localeCompare(b.severity))
}

/** Only an instance knows its own connections and queues. Replicas report the same findings, which are merged. */
function reportedBy(instances: readonly LiveInstance[]): readonly Finding[] {
  const reports = instances.flatMap(({ findings = [], downParts = [], host, id }) =>
    [...findings, ...downParts.map(downFinding)].map((finding) => ({ finding, host: host ?? id })),
  )
  return [...Map.groupBy(reports, ({ finding }) => finding.problem).values()].flatMap(
    ([first, ...others]) => {
      if (first === undefined) return []
      const more = others.length === 0 ? '' : ` and ${String(others.length)} more`
      return { ...first.finding, problem: `${first.finding.problem} Reported by ${first.host}${more}.` }
    },
  )
}

function downFinding({
  name,
  error = 'unknown',
}: {
  readonly name: string
  readonly error?: string
}): Finding {
  return {
    check: 'workers',
    severity: 'error',
    problem: `The ${name} is down: ${error}.`,
    remedy:
      name === 'transport' ? 'Restore the connection to the broker.' : 'Check the logs of the instance.',
  }
}

/** Pauses and missing workers have checks of their own. */
async function checkProgress(context: Context): Promise<readonly Finding[]> {
  const { work } = context.store
  const stalls = work === undefined ? [] : await findStalls(work, await readSituation(context))
  return stalls
    .filter(({ cause }) => cause !== 'paused' && cause !== 'noWorker')
    .map(({ problem, remedy }) => ({ check: 'workers', severity: 'error', problem, remedy }))
}

async function checkSagas({ storage }: Context): Promise<readonly Finding[]> {
  const limit = 100
  const stuck = (await storage.inbox.sagas?.listStuck?.({ status: 'running' }, { limit })) ?? []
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

async function checkReplays({ store: { replays } }: Context): Promise<readonly Finding[]> {
  if (replays?.blockerOf === undefined) return []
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
  { store, storage, control }: Context,
  instances: readonly LiveInstance[],
): Promise<readonly Finding[]> {
  const findings: Finding[] = []
  for (const axis of axes) {
    const backlogs = await store.backlogs(axis)
    // Without any worker, messages may be waiting at the broker, unseen.
    const subscriptions =
      axis === 'inbox' && instances.every(({ groups = [] }) => groups.length === 0)
        ? ((await storage.subscriptions?.list()) ?? [])
        : []
    const pauses = axis === 'inbox' ? await control.pauses() : []
    // A paused processor neither leases nor waits for work, so its backlog says nothing about it.
    const waiting = backlogs.filter(({ group, due }) => due > 0 && pauseOf(pauses, group) === undefined)
    const needed = [...subscriptions, ...waiting].map(({ group }) => group)
    for (const group of new Set(needed)) {
      const { due = 0, hasProcessor = false } = backlogs.find((backlog) => backlog.group === group) ?? {}
      if (hasProcessor || instances.some((instance) => isServedBy(instance, axis, group))) continue
      findings.push({
        check: 'workers',
        severity: 'error',
        problem: `No running instance has ${axis === 'inbox' ? `the handler group ${group}` : 'a relay'}. Due in the ${axis}: ${String(due)}.`,
        remedy:
          axis === 'inbox'
            ? 'Start the service. If the group no longer exists, set removed or storedAs in groups, and cancel or purge its messages.'
            : 'Start the service.',
      })
    }
  }
  return findings
}

async function checkPauses({ control }: Context): Promise<readonly Finding[]> {
  return (await control.pauses()).map(({ group, actor, at, reason }) => ({
    check: 'workers',
    severity: 'warning',
    problem: `${actor} paused ${group === undefined ? 'the service' : `the handler group ${group}`} at ${at.toISOString()}: ${reason}`,
    remedy: `To continue, run litebus resume${group === undefined ? '' : ` ${group}`}.`,
  }))
}

/** Judges by the stored rows, since another process than the bus may run retention. */
async function checkRetention(
  { store }: Context,
  instances: readonly LiveInstance[],
): Promise<readonly Finding[]> {
  // Only a running instance reports the configured time.
  if (instances.length === 0) return []
  const expectedMs = Math.max(
    readRetention().retentionMs,
    ...instances.map(({ retentionMs = 0 }) => retentionMs),
  )
  const days = (ms: number): string => String(Math.floor(ms / dayMs))
  const findings: Finding[] = []
  for (const axis of axes) {
    const ageMs = await store.oldestPayloadAgeMs(axis)
    if (ageMs > expectedMs + dayMs)
      findings.push({
        check: 'retention',
        severity: 'warning',
        problem: `The ${axis} keeps payloads that succeeded ${days(ageMs)} days ago; retention should delete them after ${days(expectedMs)}.`,
        remedy: `Do not set ${axis === 'inbox' ? 'worker' : 'relay'}.retention to false. If it is on, check the logs and the load of the database.`,
      })
  }
  return findings
}
