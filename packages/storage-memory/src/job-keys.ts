import type { Clock } from '@litebus/core'
import type { JobKeyStore, KeyEntry } from '@litebus/core/adapter'
import { defaultGroup } from '@litebus/core/internal'
import type { AxisState } from './axis-state.ts'
import { isCancelledByOperator, type Row } from './row.ts'

const isOpen = ({ place }: Row): boolean => place === 'queue' || place === 'dead'

/** Whether a row is a job with this key. */
export function hasJobKey({ keys = [] }: Row, name: string): boolean {
  return keys.some((entry) => entry.role === 'job' && entry.name === name)
}

/** Builds the index of business keys. The entries are on their rows, and go with the payload. */
export function createMemoryJobKeys(state: AxisState, clock: Clock): JobKeyStore {
  const rowsOf = (ids: readonly string[]): Row[] => ids.flatMap((id) => state.byId.get(id) ?? [])
  const entriesOf = (test: (row: Row) => boolean): KeyEntry[] =>
    [...state.byId.values()].flatMap((row) => (row.keys !== undefined && test(row) ? row.keys : []))
  const sequenced = (test: (row: Row) => boolean) =>
    [...state.byId.values()]
      .filter(test)
      .map(({ message: { id }, sequence }) => ({ id, sequence }))
      .sort((a, b) => a.sequence - b.sequence)
  const isPending = (row: Row): boolean =>
    row.place === 'dead'
      ? !isCancelledByOperator(row)
      : row.place === 'queue' && (row.attempts > 0 || row.wasReleased === true || row.dueAt <= clock.now())
  return {
    listUnindexed: (kinds, after, limit) =>
      Promise.resolve(
        sequenced(
          (row) =>
            row.keys === undefined &&
            row.sequence > after &&
            isOpen(row) &&
            kinds.some(
              ({ group, contractName }) =>
                group === (row.message.group ?? defaultGroup) && contractName === row.message.contractName,
            ),
        ).slice(0, limit),
      ),
    // Each scan reads all rows anyway.
    settledSequence: () => Promise.resolve(0),
    read: (ids) =>
      Promise.resolve(
        rowsOf(ids).map(({ message: { id }, sequence, keys }) => ({
          ...{ id, sequence, isIndexed: keys !== undefined },
          cancelledBy: keys?.find(({ cancelledBy }) => cancelledBy !== undefined)?.cancelledBy,
        })),
      ),
    add(entries) {
      for (const entry of entries)
        for (const row of rowsOf([entry.id]).filter(({ payload }) => payload === 'stored'))
          if (row.keys?.some(({ role, name }) => role === entry.role && name === entry.name) !== true)
            row.keys = [...(row.keys ?? []), entry]
      return Promise.resolve()
    },
    listJobs: (event, after, limit) =>
      Promise.resolve(
        entriesOf((row) => isOpen(row) || (row.movedTo !== undefined && row.wasRerun !== true))
          .filter(({ role, name, scope }) => role === 'job' && name === event.name && scope === event.scope)
          .filter(({ position }) => position > after && position < event.position)
          .sort((a, b) => a.position - b.position)
          .slice(0, limit)
          .map(({ id, position }) => ({ id, position })),
      ),
    listEvents(jobIds, upTo) {
      const events = entriesOf(isPending).filter(({ role, position }) => role !== 'job' && position <= upTo)
      return Promise.resolve(
        rowsOf(jobIds)
          .flatMap(({ keys = [] }) => keys)
          .flatMap((job) =>
            events
              .filter(({ name, scope }) => name === job.name && scope === job.scope)
              .filter(({ position, origin }) => position > job.position && origin !== job.origin)
              .map(({ id, role, position }) => ({ jobId: job.id, eventId: id, role, position })),
          ),
      )
    },
    markCancelled(jobIds, eventId) {
      for (const row of rowsOf(jobIds))
        row.keys = row.keys?.map((entry) => ({ ...entry, cancelledBy: entry.cancelledBy ?? eventId }))
      return Promise.resolve()
    },
    remove(id) {
      for (const row of rowsOf([id])) row.keys = undefined
      return Promise.resolve()
    },
    prune: () => Promise.resolve(undefined),
  }
}
