import { isLiteBusError, StoreUnavailableError } from '@litebus/core'
import type { Partitions } from '@litebus/core/adapter'
import type { SingleStorage, PartitionView } from '../storage.ts'
import { findUnavailable } from './availability.ts'

/** What to do in one partition. */
type Ask<TPort, T> = (port: TPort, partition: string) => Promise<T>

/** Calls one port of several partitions. Results are in a fixed order, with that of home first. */
export interface FanOut<TPort> {
  readonly names: readonly string[]
  /** The ports themselves, for methods that do no I/O. */
  ports(): readonly TPort[]
  /** Leaves out and reports the unavailable partitions, as long as one answers. In a strict fan-out, the same as `all`. */
  read<T>(ask: Ask<TPort, T>): Promise<T[]>
  /** Like `read`, without the undefined answers. Rejects if nothing is found while a partition is unavailable. */
  find<T>(ask: Ask<TPort, T | undefined>): Promise<T[]>
  /** Asks none unless all are available, and rejects unless all answer. */
  all<T>(ask: Ask<TPort, T>): Promise<T[]>
  /** Makes a change wherever it can, and then rejects unless that was everywhere. */
  broadcast(ask: Ask<TPort, unknown>): Promise<void>
  /** The same for a member of the port. */
  to<Name extends keyof TPort>(member: Name): FanOut<TPort[Name]>
  /** The same for one partition or, without a name, for all, whichever this one has. */
  within(partition: string | undefined): FanOut<TPort>
}

/** Which partitions are asked, and whether a read needs them all. */
export interface Reach extends PartitionView {
  readonly partitions: Partitions<SingleStorage>
  readonly isStrict: boolean
}

type Missing = readonly (readonly [partition: string, error: Error])[]

/** Creates a fan-out to the port that `pick` takes from each storage. */
export function fanOut<TPort>(reach: Reach, pick: (storage: SingleStorage) => TPort): FanOut<TPort> {
  const { partitions, only, isStrict, onUnavailable } = reach
  const isAsked = ([name]: readonly [string, unknown]): boolean => name === (only ?? name)
  const isHome = (name: string): number => Number(name === partitions.home)
  const stores = new Map([...partitions.stores].filter(isAsked).sort(([a], [b]) => isHome(b) - isHome(a)))
  const missingOf = (faults: ReadonlyMap<string, unknown>): Missing =>
    [...faults].filter(isAsked).map(([name, error]) => {
      if (isLiteBusError(error, 'STORE_UNAVAILABLE')) return [name, error]
      throw error
    })
  const gather = async <T>(
    ask: Ask<TPort, T>,
    faults: Map<string, unknown>,
  ): Promise<{ answers: T[]; missing: Missing }> => {
    const asked = [...stores].map(async ([name, storage]): Promise<T[]> => {
      if (faults.has(name)) return []
      try {
        return [await ask(pick(storage), name)]
      } catch (error) {
        faults.set(name, error)
      }
      return []
    })
    return { answers: (await Promise.all(asked)).flat(), missing: missingOf(faults) }
  }
  const all: FanOut<TPort>['all'] = async (ask) => {
    const faults = await findUnavailable(stores, true)
    refuse(missingOf(faults), 'Repeat the operation when all are available')
    const { answers, missing } = await gather(ask, faults)
    refuse(missing, 'A change may have reached the others: repeat it when all are available')
    return answers
  }
  const some = async <T>(ask: Ask<TPort, T>, counts: (answer: T) => boolean): Promise<T[]> => {
    if (isStrict) return (await all(ask)).filter(counts)
    const { answers, missing } = await gather(ask, await findUnavailable(stores, false))
    for (const [name, error] of missing) onUnavailable?.(name, error)
    if (!answers.some(counts)) refuse(missing, 'No other partition has the answer')
    return answers.filter(counts)
  }
  return {
    names: [...stores.keys()],
    ports: () => [...stores.values()].map(pick),
    all,
    read: (ask) => some(ask, () => true),
    find: async (ask) =>
      (await some(ask, (answer) => answer !== undefined)).filter((answer) => answer !== undefined),
    async broadcast(ask) {
      const { answers, missing } = await gather(
        (port, name) => ask(port, name).then(() => name),
        await findUnavailable(stores, false),
      )
      refuse(
        missing,
        `The change has reached ${answers.join(', ') || 'none'}: repeat it when all are available`,
      )
    },
    to: (member) => fanOut(reach, (storage) => pick(storage)[member]),
    within: (partition) => fanOut({ ...reach, only: partition }, pick),
  }
}

function refuse(missing: Missing, outcome: string): void {
  if (missing.length === 0) return
  const found = missing.map(([name, { message }]) => `partition ${name} is unavailable (${message})`)
  throw new StoreUnavailableError(`Not all partitions have answered: ${found.join(', and ')}. ${outcome}`, {
    cause: missing[0]?.[1],
  })
}
