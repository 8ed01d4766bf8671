import { AsyncLocalStorage } from 'node:async_hooks'
import { setImmediate } from 'node:timers'
import type { ConnectionSource, OwnConnection } from '../pool/own-connection.ts'
import { PoolGate } from '../pool/pool-gate.ts'

/** The place of a transaction among those that follow each other on one connection. */
export interface Link {
  /** Whether the previous commit has already begun this transaction. */
  readonly isBegun: boolean
  /** Has to be called when the transaction has begun. */
  readonly onBegun: () => void
  /** Decides whether the commit that is sent now must also begin a transaction. */
  readonly extend: () => boolean
}

/** Runs a transaction on a connection. Only those with equal `doing`, `group` and `mark` follow each other. */
export type RunInChain = <T>(
  doing: string,
  kind: { readonly group: string | undefined; readonly mark: string | undefined },
  transaction: (connection: OwnConnection, link: Link) => Promise<T>,
) => Promise<T>

interface Job extends PromiseWithResolvers<unknown> {
  readonly mark: string | undefined
  readonly run: (connection: OwnConnection, link: Link) => Promise<unknown>
}

interface Lane {
  /** How many commits in a row were followed by another transaction at once. */
  streak: number
  /** Set from a commit until the end of that turn of the event loop. Returns whether it has taken the job. */
  offer?: ((job: Job) => boolean) | undefined
}

/** The age at which a chain ends. Clients that wait in a pooler are not visible here, and get their turn then. */
const longestChainMs = 100
/** The streak that indicates a backlog. After a shorter one, unused transactions cost more round trips than chains save. */
const backlogStreak = 4

/**
 * Saves the round trip of `BEGIN` under load, by sending it with the previous commit. A transaction that nothing takes in
 * the same turn of the event loop is rolled back.
 */
export function createTransactionChains(
  { pool, clock }: ConnectionSource,
  connected: <T>(doing: string, work: (connection: OwnConnection) => Promise<T>) => Promise<T>,
): RunInChain {
  const lanes = new Map<string, Lane>()
  /** Transactions are numbered as they begin. */
  let lastBegun = 0
  let lastCommitted = 0

  const startChain = (doing: string, lane: Lane, first: Job): void => {
    let job = first
    const serve = async (connection: OwnConnection): Promise<unknown> => {
      const endsAt = clock.monotonic() + longestChainMs
      const mayContinue = (): boolean => clock.monotonic() < endsAt && !connection.isBroken()
      for (;;) {
        const own: { number: number; extendedAfter?: number } = { number: 0 }
        const result = await job.run(connection, {
          isBegun: job !== first,
          onBegun: () => void (own.number = lastBegun += 1),
          extend() {
            if (lane.streak >= backlogStreak && PoolGate.of(pool).isUncontended && mayContinue())
              own.extendedAfter = lastBegun
            return own.extendedAfter !== undefined
          },
        })
        lastCommitted = Math.max(lastCommitted, own.number)
        const { extendedAfter } = own
        // `now()` is the time at which the commit was sent. It must not precede that of a transaction that has ended.
        const following = nextJob(
          lane,
          ({ mark }) => mark === first.mark && lastCommitted <= (extendedAfter ?? -1) && mayContinue(),
        )
        if (extendedAfter === undefined) return result
        job.resolve(result)
        const next = await following
        if (next === undefined) return rollBack(connection)
        job = next
      }
    }
    connected(doing, serve).then(
      (result) => {
        job.resolve(result)
      },
      (error: unknown) => {
        job.reject(error)
      },
    )
  }
  return (doing, { group, mark }, transaction) => {
    const name = `${doing}/${group ?? ''}`
    const lane = lanes.get(name) ?? { streak: 0 }
    lanes.set(name, lane)
    const job: Job = { ...Promise.withResolvers(), mark, run: AsyncLocalStorage.bind(transaction) }
    if (lane.offer?.(job) !== true) startChain(doing, lane, job)
    return job.promise as ReturnType<typeof transaction>
  }
}

/** Records whether a job arrives in this turn of the event loop, and resolves with it if it is accepted. */
function nextJob(lane: Lane, accepts: (job: Job) => boolean): Promise<Job | undefined> {
  return new Promise((resolve) => {
    const offer = (job?: Job): boolean => {
      lane.offer = undefined
      lane.streak = job === undefined ? 0 : lane.streak + 1
      const isTaken = job !== undefined && accepts(job)
      resolve(isTaken ? job : undefined)
      return isTaken
    }
    lane.offer = offer
    setImmediate(() => {
      if (lane.offer === offer) offer()
      else resolve(undefined)
    })
  })
}

async function rollBack(connection: OwnConnection): Promise<void> {
  await connection.run('rollback').catch((cause: unknown) => {
    connection.breakOff(new Error('an unused transaction could not be rolled back', { cause }))
  })
}
