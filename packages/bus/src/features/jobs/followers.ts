/*
 * One loop reads for all callers of `watch` in a bus, so the statements do not grow with their number. A caller takes part
 * in a read only while it asks for more, so a slow one holds at most one page.
 *
 * The state of a job is always read before its output. A final state therefore comes with all output that preceded it.
 */
import { isLiteBusError, type Clock, type InboxStore } from '@litebus/core'
import type { JobRecord, JobStore, OutputPage } from '@litebus/core/adapter'
import { readJobs } from '@litebus/processing/internal'
import { createPoller } from './poller.ts'

/** The pauses between reads: for a caller that is new or behind, while a job runs, and between the reads of states. */
const pausesMs = { behind: 20, output: 100, state: 250 }

/** Keeps the rows that are read per second bounded. */
const pauseMsPerFollower = 0.1

const maxEntries = 200

/** The limits of a page, and of all pages of one read. */
const maxBytes = { page: 2 ** 20, read: 8 * 2 ** 20 }

/** The state of a job at one time. */
interface Sighting {
  /** Undefined if there is no such job. */
  readonly record: JobRecord | undefined
  readonly at: number
  readonly childCount: number
  /** The children of each step that has some. */
  readonly children: readonly { readonly step: string; readonly ids: readonly string[] }[]
}

/** What one read has found for a caller. */
export interface News extends OutputPage {
  readonly sighting: Sighting
}

/** Where a caller stands. */
export interface Follower {
  readonly id: string
  /** Whether a row is the job that the caller means. */
  readonly matches: (record: JobRecord) => boolean
  /** The last position of the output that it has got. */
  readonly after: number
  /** The result of its previous read. */
  readonly last: News | undefined
}

/** The callers of one bus that watch jobs. */
export interface Followers {
  /** Resolves after the next successful read, or with undefined once the bus stops or `signal` aborts. */
  next(follower: Follower, signal: AbortSignal): Promise<News | undefined>
  readonly stop: () => void
}

type Asking = Follower & PromiseWithResolvers<News | undefined>

/** `jobs` finds the rows of jobs. */
export function createFollowers(
  jobs: Pick<JobStore, 'read'>,
  { output, steps }: Pick<InboxStore, 'output' | 'steps'>,
  clock: Clock,
): Followers {
  const asking = new Set<Asking>()
  /** The shortest pause that any caller has wanted since the last read began. */
  let pauseMs = pausesMs.state
  let isStopped = false

  async function sight(followers: readonly Follower[]): Promise<Sighting[]> {
    const at = clock.monotonic()
    const records = await readJobs(
      jobs,
      followers.map(({ id }) => id),
    )
    const ids = [...new Set([...records.values()].flatMap((record) => record?.id ?? []))]
    const counts = await output.countChildren(ids)
    const countOf = new Map(ids.map((id, index) => [id, counts[index] ?? 0]))
    const childrenOf = new Map<string, Sighting['children']>()
    const sightings: Sighting[] = []
    for (const { id, matches, last } of followers) {
      const found = records.get(id)
      const record = found && matches(found) ? found : undefined
      const childCount = (record && countOf.get(record.id)) ?? 0
      let children = last?.sighting.children ?? []
      if (record !== undefined && childCount !== (last?.sighting.childCount ?? 0)) {
        children =
          childrenOf.get(record.id) ??
          (await steps.read(record.id)).flatMap(({ name, children: ids }) => (ids ? { step: name, ids } : []))
        childrenOf.set(record.id, children)
      }
      sightings.push({ record, at, childCount, children })
    }
    return sightings
  }

  async function read(followers: readonly Asking[]): Promise<void> {
    const known = followers.flatMap(({ last }) => last?.sighting ?? [])
    const isCurrent = ({ at }: Sighting): boolean => clock.monotonic() - at < pausesMs.state
    const sightings =
      known.length === followers.length && known.every(isCurrent) ? known : await sight(followers)
    // Callers at the same position of a job share a cursor.
    const cursors = new Map<string, { readonly id: string; readonly after: number }>()
    const keys = followers.map(({ after }, index) => {
      const { id = '', hasOutput = false, state } = sightings[index]?.record ?? {}
      const key = `${id} ${String(after)}`
      if (hasOutput || state === 'leased') cursors.set(key, { id, after })
      return key
    })
    const limits = { maxEntries, maxBytes: Math.ceil(Math.min(maxBytes.page, maxBytes.read / cursors.size)) }
    const pages = cursors.size === 0 ? [] : await output.read([...cursors.values()], limits)
    const pageOf = new Map([...cursors.keys()].map((key, index) => [key, pages[index]]))
    for (const [index, sighting] of sightings.entries())
      followers[index]?.resolve({ entries: [], hasMore: false, ...pageOf.get(keys[index] ?? ''), sighting })
  }

  async function poll(): Promise<void> {
    const followers = [...asking]
    pauseMs = pausesMs.state
    await read(followers).catch((error: unknown) => {
      if (!isLiteBusError(error, 'STORE_UNAVAILABLE')) for (const { reject } of followers) reject(error)
    })
  }

  const plan = createPoller(clock, poll, () =>
    asking.size === 0 ? undefined : Math.max(pauseMs, asking.size * pauseMsPerFollower),
  )
  return {
    async next(follower, signal) {
      if (isStopped || signal.aborted) return undefined
      const own: Asking = { ...follower, ...Promise.withResolvers<News | undefined>() }
      const leave = (): void => {
        own.resolve(undefined)
      }
      signal.addEventListener('abort', leave)
      asking.add(own)
      pauseMs = Math.min(pauseMs, pauseAfter(follower.last))
      plan()
      try {
        return await own.promise
      } finally {
        signal.removeEventListener('abort', leave)
        asking.delete(own)
        if (asking.size === 0) plan()
      }
    },
    stop() {
      isStopped = true
      for (const { resolve } of asking) resolve(undefined)
    },
  }
}

function pauseAfter(last: News | undefined): number {
  if (last === undefined || last.hasMore) return pausesMs.behind
  return last.sighting.record?.state === 'leased' ? pausesMs.output : pausesMs.state
}
