/* Progress in one partition would hide a standstill in another, so each is judged on its own. */
import type { Finding } from '@litebus/core/adapter'
import { controlsOf } from '@litebus/core/internal'
import { type Stall, findProblems, findStalls, readSituation } from '@litebus/processing/internal'
import type { Context, Partitioned } from '../options.ts'
import { labelled, mergeBy } from './merge.ts'
import { onlyStoreOf } from './each-store.ts'

/** The stalls of a store, or of each partition. */
export async function stallsOf(context: Context): Promise<readonly Stall[]> {
  const { partitioned } = context
  if (partitioned === undefined) return findStalls(onlyStoreOf(context).work, await readSituation(context))
  const stalls = await partitioned.each.read(async (one, name) =>
    (await stallsOf(one)).map((stall) => ({
      ...located(stall, [name]),
      ...(stall.message && { message: labelled(stall.message, name) }),
    })),
  )
  return stalls.flat()
}

/** Runs the checks in each partition. A finding that several share is listed once. */
export async function checkPartitions(partitioned: Partitioned): Promise<readonly Finding[]> {
  const unavailable: Finding[] = []
  const onUnavailable = (name: string, { message }: Error): void => {
    unavailable.push({
      check: 'schema',
      severity: 'error',
      problem: `Partition ${name} is unavailable: ${message}.`,
      remedy: 'Restore it. Until then its tenants wait, and lists and counts leave them out.',
    })
  }
  const reports = await partitioned.with({ onUnavailable }).partitioned.each.read(async (context, name) => ({
    name,
    findings: await findProblems({ ...context, isPartition: true }),
    controls: await controlsOf(context.control).catch(() => undefined),
  }))
  // Each partition has its own time for the same pause.
  const keyOf = ({ problem, key = problem, remedy }: Finding): string[] => [key, remedy]
  const shared = mergeBy(
    reports.map(({ name, findings }) =>
      findings.map((finding) => ({ finding, key: keyOf(finding), names: [name] })),
    ),
    ['key'],
    (a, b) => ({ ...a, names: [...a.names, ...b.names] }),
  )
  return [
    ...unavailable,
    ...shared.map(({ finding, names }) => located(finding, names)),
    ...differingControls(reports),
  ].sort((a, b) => a.severity.localeCompare(b.severity))
}

function located<T extends { readonly problem: string }>(item: T, names: readonly string[]): T {
  return {
    ...item,
    problem: `Partition${names.length === 1 ? '' : 's'} ${names.join(', ')}: ${item.problem}`,
  }
}

function differingControls(
  reports: readonly { readonly name: string; readonly controls: string | undefined }[],
): Finding[] {
  const [first, ...others] = reports.filter(({ controls }) => controls !== undefined)
  const names = others.filter(({ controls }) => controls !== first?.controls).map(({ name }) => name)
  if (first === undefined || names.length === 0) return []
  const finding: Finding = {
    check: 'workers',
    severity: 'warning',
    problem: `The pauses or limits differ from those of partition ${first.name}, as after an outage or a restore.`,
    remedy: 'Repeat the last pause, resume or change of limits; litebus audit lists them.',
  }
  return [located(finding, names)]
}
