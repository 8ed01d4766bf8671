import type { OutputStore } from '@litebus/core/adapter'
import { outputPageOf } from '@litebus/core/internal'
import type { AxisState } from './axis-state.ts'
import { stepsOf } from './row.ts'
import { fenced } from './settle.ts'

/** Builds the output of the jobs of an inbox. */
export function createMemoryOutput(state: AxisState): OutputStore {
  const entriesOf = (id: string) => state.byId.get(id)?.output ?? []
  return {
    append: (batches) =>
      Promise.resolve(
        batches.map(({ lease, entries }) => {
          const row = fenced(state, lease)
          if (row === undefined) return 'lost'
          for (const entry of entries) {
            if (entry.position <= (row.output?.at(-1)?.position ?? 0)) continue
            if (entry.value === undefined) row.output = row.output?.filter(({ step }) => step !== entry.step)
            ;(row.output ??= []).push(entry)
          }
          return 'stored'
        }),
      ),
    read: (cursors, limits) =>
      Promise.resolve(
        cursors.map(({ id, after }) => {
          const entries = entriesOf(id)
          const start = entries.findLastIndex(({ position }) => position <= after) + 1
          return outputPageOf(entries.slice(start, start + limits.maxEntries), limits)
        }),
      ),
    summarize: (id) =>
      Promise.resolve(
        [...Map.groupBy(entriesOf(id), ({ step }) => step)].map(([step, entries]) => ({
          step,
          position: entries.at(-1)?.position ?? 0,
          size: entries.reduce((sum, { size }) => sum + size, 0),
        })),
      ),
    countChildren: (ids) =>
      Promise.resolve(
        ids.map((id) =>
          stepsOf(state.byId.get(id)).reduce((sum, { children = [] }) => sum + children.length, 0),
        ),
      ),
  }
}
