/* Compares the contract versions that a service stores with those that its running instances read. */
import type { Finding, LiveInstance, VersionUse } from '@litebus/core/adapter'
import { sourceContractOf } from './source-contract.ts'
import { canComplete, canHandle } from './situation.ts'
import type { ProblemSource } from './problem-source.ts'

/** How much a service stores in one version of a contract. */
export interface StoredVersion extends Readonly<Record<VersionUse['place'], number>> {
  /** The contract. Its failures, job reports and requests from SQL are included. */
  readonly contractName: string
  /** The version. */
  readonly contractVersion: number
  /** The places with content for which the running instances have no handler or upcaster. */
  readonly unreadable: readonly VersionUse['place'][]
  /** If a running instance upcasts from this version: whether anything is stored in this or an older version. */
  readonly upcaster?: 'needed' | 'unused'
}

/** `doctor` has to answer quickly during an incident. */
const rowsForDoctor = 50_000

const labels: Readonly<Record<VersionUse['place'], string>> = {
  unfinished: 'unfinished messages',
  deadLetters: 'dead letters',
  timers: 'timers',
  results: 'results',
  outbox: 'outbox messages',
}
const places = Object.keys(labels) as VersionUse['place'][]

/** Reports stored content that no running instance can read, before it is due. */
export async function checkVersions(
  context: ProblemSource,
  instances: readonly LiveInstance[],
): Promise<readonly Finding[]> {
  if (instances.length === 0) return []
  const uses = (await versionUsesOf(context, rowsForDoctor)).filter((use) => isUnreadable(use, instances))
  return summarizeVersions(uses, instances).flatMap((row) => {
    const subject = `${row.contractName} version ${String(row.contractVersion)}`
    const warning = (problem: string, remedy: string): Finding[] => [
      { check: 'workers', severity: 'warning', problem, remedy },
    ]
    const counts = row.unreadable
      .filter((place) => place !== 'results')
      .map((place) => `${labels[place]}: ${String(row[place])}`)
    return [
      ...(counts.length === 0
        ? []
        : warning(
            `The running handlers cannot read ${subject}, which is stored (${counts.join(', ')}).`,
            'Deploy a handler or upcaster for this version. Otherwise purge the messages, and cancel the timers or schedule them again.',
          )),
      ...(row.results === 0
        ? []
        : warning(
            `No running instance upcasts the stored results of ${subject} (${String(row.results)}). If their shape has changed, callers and sagas cannot read them.`,
            'Add upcastResult to the job; if the shape is the same, return the result as it is. After a rollback, deploy the newer version again.',
          )),
    ]
  })
}

/** Counts the stored versions, in up to `maxRows` rows of each table. */
export async function versionUsesOf({ store }: ProblemSource, maxRows?: number): Promise<VersionUse[]> {
  const sums = new Map<string, VersionUse>()
  for await (const use of store.work.versionUses(maxRows)) {
    const key = JSON.stringify([use.contractName, use.contractVersion, use.place, use.group])
    sums.set(key, { ...use, count: use.count + (sums.get(key)?.count ?? 0) })
  }
  return [...sums.values()]
}

/** False for a contract that no running instance knows: its process may be stopped. */
function isUnreadable(use: VersionUse, instances: readonly LiveInstance[]): boolean {
  const { contractName: name, contractVersion: version, place } = use
  if (place === 'outbox') return false
  if (place === 'results') {
    const jobs = instances.flatMap(({ results = [] }) => results.filter((one) => one.name === name))
    return jobs.length > 0 && !jobs.some(({ versions }) => versions?.includes(version))
  }
  // A timer goes to every group that handles its contract. It has no copy in another version, so ignoring it loses it.
  const canRead = place === 'timers' ? canHandle : canComplete
  return instances
    .flatMap(({ leases = [] }) =>
      leases.filter((one) => one.name === name && one.group === (use.group ?? one.group)),
    )
    .some(({ group }) => !instances.some((one) => canRead(one, group, name, version)))
}

/** One row for each version that is stored or upcast. */
export function summarizeVersions(
  uses: readonly VersionUse[],
  instances: readonly LiveInstance[],
): StoredVersion[] {
  const stored = Map.groupBy(uses, ({ contractName }) => sourceContractOf(contractName))
  const read = Map.groupBy(
    instances.flatMap(({ leases = [], results = [] }) => [...leases, ...results]),
    ({ name }) => sourceContractOf(name),
  )
  return [...new Set([...stored.keys(), ...read.keys()])].sort().flatMap((contractName) => {
    const own = stored.get(contractName) ?? []
    const upcast = (read.get(contractName) ?? []).flatMap(({ versions = [] }) => versions.slice(1))
    const versions = new Set([...upcast, ...own.map((use) => use.contractVersion)])
    return [...versions]
      .sort((a, b) => a - b)
      .map((contractVersion): StoredVersion => {
        const here = own.filter((use) => use.contractVersion === contractVersion)
        const counts = { unfinished: 0, deadLetters: 0, timers: 0, results: 0, outbox: 0 }
        for (const { place, count } of here) counts[place] += count
        const isNeeded = own.some((use) => use.contractVersion <= contractVersion)
        return {
          contractName,
          contractVersion,
          ...counts,
          unreadable: places.filter((place) =>
            here.some((use) => use.place === place && isUnreadable(use, instances)),
          ),
          ...(upcast.includes(contractVersion) && { upcaster: isNeeded ? 'needed' : 'unused' }),
        }
      })
  })
}
