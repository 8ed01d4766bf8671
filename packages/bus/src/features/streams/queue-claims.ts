/*
 * Keeps a second database from taking the messages of a service, as when staging is started with production's broker.
 *
 * A database *claims* a queue before its first instance subscribes, by a note. Every reader that belongs to the database has
 * therefore written or seen that note. If a queue has readers and no claim, they belong to another database, and the queue is
 * *contested*. The bus then subscribes to no queue without a claim: a queue that only its release has would otherwise
 * be contested for the rightful database later.
 *
 * A count cannot tell a reader from a connection that is closing or dead, as after a test that has since recreated its database.
 * Nor can it tell a reader that has gone from one that is restarting. The age of the contest decides:
 *
 * - If the readers are gone within `closingMs`, they were closing, and the contest ends.
 * - If a reader is seen after `deadReaderMs`, it is alive. Only an operator can end the contest then.
 * - Otherwise the contest ends after `contestMs`. A service that was only restarting has come back by then.
 */
import { isLiteBusError, TopologyMismatchError } from '@litebus/core'
import type { Finding, ServiceInstance, ServiceTopology, StreamNotes } from '@litebus/core/adapter'
import type { BusPlan } from '../../plan/plan.ts'
import { isAcknowledged, readFacts, type Facts } from './notes.ts'

/** A broker counts a dead connection until its heartbeat or session expires, which is within this time. */
const deadReaderMs = 80_000
const closingMs = 3000
const contestMs = 2 * deadReaderMs

/** The claims of one database on the queues that a service derives. */
export interface QueueClaims {
  /** Reads the claims. Call it before any other note of these queues is written. */
  load(): Promise<void>
  /** Claims the remaining queues, unless one is contested. Returns whether all are claimed. */
  check(): Promise<boolean>
  /** Whether a source is one of the queues, and has no claim yet. */
  readonly withholds: (source: string) => boolean
  /** Throws while a queue is contested. */
  readonly probe: () => void
  findings(): readonly Finding[]
}

interface ClaimParts {
  readonly notes: StreamNotes
  readonly findPeers: () => Promise<readonly ServiceInstance[]>
}

/** Creates the claims of one service. Until `load`, every queue is withheld. */
export function createQueueClaims<TTransaction>(
  { subscribed, options: { service = '', transport, topology: mode } }: BusPlan<TTransaction>,
  topology: ServiceTopology,
  { notes, findPeers }: ClaimParts,
): QueueClaims {
  const sources = topology.eventSources.concat(topology.commandSource ?? [])
  let unclaimed = sources
  let contested: readonly string[] = []

  /** Release 1.7 stored no claims, but it noted each subscription and command queue that it used. */
  const wasUsed = (source: string, facts: ReadonlyMap<string, Facts>): boolean => {
    const stream = subscribed[topology.eventSources.indexOf(source)]
    return (stream === undefined ? facts.get(source)?.existed : facts.get(stream)?.subscribed) !== undefined
  }
  /** An instance of this database can read the queue without a claim, if it names the queue in `source`. */
  const hasUnknownReaders = async (source: string): Promise<boolean> => {
    if (mode === 'assume' || ((await topology.countReaders?.(source).catch(ifRefused)) ?? 0) === 0)
      return false
    const reader = transport?.readerOf?.(source) ?? source
    return !(await findPeers()).some((peer) => peer.sources.includes(reader))
  }
  const isContested = async (source: string): Promise<boolean> => {
    const isRead = await hasUnknownReaders(source)
    // The notes are read after the count, since the reader may be an instance that has started together with this one.
    const facts = (await readFacts(notes)).get(source)
    const contest = facts?.contested
    if (isClaimed(facts) || (contest !== undefined && isAcknowledged(facts, 'contested'))) return false
    if (contest?.value === 1) return true
    if (isRead && (contest === undefined || contest.ageMs > deadReaderMs))
      await notes.set({ stream: source, fact: 'contested', value: contest === undefined ? 0 : 1 })
    return isRead || (contest !== undefined && contest.ageMs > closingMs && contest.ageMs < contestMs)
  }
  const problemOf = (): string =>
    `Another database may own ${contested.join(', ')}: it has had readers that this database does not know, so this bus does not subscribe.`
  const remedyOf = (): string =>
    `Use that database, or another broker or service name. To take the messages over, run on this database: litebus acknowledge ${contested.join(' ')} --service ${service} --reason TEXT`

  return {
    async load() {
      if (sources.length === 0) return
      const facts = await readFacts(notes)
      const hasClaim = (source: string): boolean =>
        facts.get(source)?.claimed === undefined ? wasUsed(source, facts) : isClaimed(facts.get(source))
      // Adding 0 keeps a claim that another instance has just written.
      for (const source of sources.filter((one) => facts.get(one)?.claimed === undefined))
        await notes.add({ stream: source, fact: 'claimed', value: hasClaim(source) ? 1 : 0 })
      unclaimed = sources.filter((source) => !hasClaim(source))
    },
    async check() {
      const found: string[] = []
      for (const source of unclaimed) if (await isContested(source)) found.push(source)
      contested = found
      if (found.length > 0) return false
      for (const source of unclaimed) await notes.set({ stream: source, fact: 'claimed', value: 1 })
      unclaimed = []
      return true
    },
    withholds: (source) => unclaimed.includes(source),
    probe() {
      if (contested.length > 0) throw new TopologyMismatchError(`${problemOf()} ${remedyOf()}`)
    },
    findings: () =>
      contested.length === 0
        ? []
        : [
            {
              check: 'queues',
              severity: 'error',
              problem: problemOf(),
              remedy: remedyOf(),
            },
          ],
  }
}

/** A login that may not count the readers is treated like a broker that does not count them. */
function ifRefused(error: unknown): undefined {
  if (!isLiteBusError(error, 'TOPOLOGY_MISMATCH')) throw error
}

function isClaimed(facts: Facts | undefined): boolean {
  return (facts?.claimed?.value ?? 0) > 0
}
