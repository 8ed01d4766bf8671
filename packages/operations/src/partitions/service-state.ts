/* The state of a whole service. The workers of each partition follow its own copy, so changes go to all. */
import type { ControlLog, StreamNotes, SubscriptionStore } from '@litebus/core/adapter'
import type { FanOut } from './fan-out.ts'
import { mergeBy } from './merge.ts'
import type { OperationsStorage } from '../storage.ts'

/** A pause or limit is listed if any partition has it. The history is that of home. */
export function combineControl(logs: FanOut<ControlLog>, home: string): OperationsStorage['control'] {
  const limits = logs.to('limits')
  return {
    record: (change) => logs.within(undefined).broadcast((log) => log.record(change)),
    pauses: async () => mergeBy(await logs.read((log) => log.pauses()), ['group']),
    history: (range) => listAt(home, logs, (log) => log.history(range)),
    limits: {
      record: (...given) => limits.within(undefined).broadcast((log) => log.record(...given)),
      current: async () => mergeBy(await limits.read((log) => log.current()), ['group']),
      history: (range) => listAt(home, limits, (log) => log.history(range)),
    },
  }
}

/** A list of one partition. It is empty while that is unavailable, which is reported as for any read. */
export async function listAt<TPort, T>(
  partition: string,
  ports: FanOut<TPort>,
  read: (port: TPort) => Promise<readonly T[]> | undefined,
): Promise<T[]> {
  return (
    await ports
      .within(undefined)
      .read(async (port, name) => (name === partition ? await read(port) : undefined) ?? [])
  ).flat()
}

/** The subscriptions of all partitions, and the latest note of each fact. */
export function combineSubscriptions(stores: FanOut<SubscriptionStore>): OperationsStorage['subscriptions'] {
  const notes: FanOut<StreamNotes> = stores.to('streams')
  return {
    list: async () => mergeBy(await stores.read((store) => store.list()), ['contract', 'group']),
    streams: {
      list: async () =>
        mergeBy(await notes.read((store) => store.list()), ['stream', 'fact'], (a, b) =>
          a.ageMs <= b.ageMs ? a : b,
        ),
      set: (note) => notes.within(undefined).broadcast((store) => store.set(note)),
    },
  }
}
