import { OptionsError } from '@litebus/core'
import { optionFaults, type RedriveAudit, type RedriveRecord } from '@litebus/core/adapter'
import type { OperationsStorage, PartitionView } from '../storage.ts'
import { combineClaims } from './claims.ts'
import { fanOut, type Reach } from './fan-out.ts'
import { lowest } from './merge.ts'
import { combineStores, combineInboxes } from './messages.ts'
import { combineQueries } from './queries.ts'
import { combineReplays } from './replays.ts'
import { combineControl, combineSubscriptions, listAt } from './service-state.ts'
import { combineWork } from './work.ts'

/**
 * Shows a partitioned storage as one. `createOperations` and the console do so by themselves: call it to pass them options,
 * or to get an `inbox` for `brokerPlace`.
 *
 * @throws OptionsError naming every fault.
 */
export function combinePartitions(
  { partitions }: Pick<OperationsStorage, 'partitions'>,
  view: PartitionView = {},
): OperationsStorage {
  const faults = [...optionFaults('', view, { shape: { only: 'text?', onUnavailable: 'function?' } })]
  if (partitions === undefined) faults.push('expected a partitioned storage, found a single one')
  else if (view.only !== undefined && !partitions.stores.has(view.only))
    faults.push(
      `expected one of the partitions (${[...partitions.stores.keys()].join(', ')}), found ${view.only}`,
    )
  if (partitions === undefined || faults.length > 0) throw new OptionsError('partitions', faults)
  return { ...combine({ ...view, partitions, isStrict: false }), partitions, partitionView: view }
}

/** Merges the ports of the stores, so that the operations on them need not know of partitions. */
export function combine(reach: Reach): OperationsStorage {
  const { home, stores } = reach.partitions
  const storages = fanOut(reach, (storage) => storage)
  const queries = storages.to('operations')
  const audit = stores.get(home)?.redriveAudit
  return {
    inbox: combineInboxes(storages.to('inbox')),
    outbox: combineStores(storages.to('outbox'), 'outbox'),
    control: combineControl(storages.to('control'), home),
    subscriptions: combineSubscriptions(storages.to('subscriptions')),
    operations: {
      ...combineQueries(queries),
      claims: combineClaims(queries.to('claims'), reach),
      work: combineWork(queries.to('work'), home),
      replays: combineReplays(queries.to('replays'), reach.only),
      ...(audit && { redrives: (range) => listAt(home, queries, (store) => store.redrives?.(range)) }),
    },
    timers: {
      state: async () =>
        (await storages.to('timers').read((timers) => timers.state())).reduce((a, b) => ({
          // By the latest clock, no stored message is from the future.
          now: Math.max(a.now, b.now),
          nextTimerAt: lowest([a, b], ({ nextTimerAt = Infinity }) => nextTimerAt)?.nextTimerAt,
          schedules: [...a.schedules, ...b.schedules],
        })),
    },
    ...(audit && { redriveAudit: auditAt(audit, reach) }),
  }
}

/** Home has the redrive audit. Dead letters can be listed without it, but not changed. */
function auditAt(ofHome: RedriveAudit, reach: Reach): RedriveAudit {
  const { home } = reach.partitions
  const audits = fanOut(reach, () => ofHome)
  const own = audits.within(home)
  const list = async <T>(read: (audit: RedriveAudit) => Promise<T[]>): Promise<T[]> =>
    reach.isStrict ? (await own.all(read)).flat() : listAt(home, audits, read)
  return {
    async append(records) {
      await own.all((audit) => audit.append(records))
    },
    async setOutcome(...given) {
      await own.all(async (audit) => audit.setOutcome(...given))
    },
    async *read(filter): AsyncIterable<RedriveRecord> {
      for (const audit of await list((one) => Promise.resolve([one]))) yield* audit.read(filter)
    },
    countRedrives: async (...given) =>
      new Map(await list(async (audit) => [...(await audit.countRedrives(...given))])),
    forget: async (before) => (await own.all((audit) => audit.forget(before)))[0] ?? 0,
  }
}
