import type { Clock } from '@litebus/core'
import type { ControlChange, ControlLog, Listed } from '@litebus/core/adapter'
import { completeControlLog, controlRetentionMs } from '@litebus/core/internal'
import { inRange } from './list-range.ts'

/** Creates an empty log of pauses and resumes. */
export function createMemoryControl(clock: Clock): ControlLog {
  const current = new Map<string | undefined, ControlChange>()
  let history: Listed<ControlChange>[] = []
  let count = 0
  return completeControlLog({
    record(change) {
      const item = { ...change, at: new Date(clock.now()) }
      history = history.filter(
        ({ item: { group, at } }) => group !== item.group || clock.now() - at.getTime() < controlRetentionMs,
      )
      history.push({ item, position: [String(-++count)] })
      current.delete(item.group)
      if (item.state !== 'running') current.set(item.group, item)
      return Promise.resolve()
    },
    pauses: () => Promise.resolve([...current.values()]),
    history: (range) => inRange(history, range),
  })
}
