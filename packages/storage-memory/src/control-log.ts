import type { Clock } from '@litebus/core'
import type { ControlChange, ControlLog, LimitChange, Listed, ListRange } from '@litebus/core/adapter'
import { definedOptions, completeControlLog, controlRetentionMs } from '@litebus/core/internal'
import { inRange } from './list-range.ts'

/** Creates an empty log of pauses, resumes and changes of limits. */
export function createMemoryControl(clock: Clock): ControlLog {
  const states = createLog<ControlChange>()
  const limits = createLog<LimitChange>()
  const overrideOf = (group: string): LimitChange['override'] => limits.latest.get(group)?.override
  return {
    ...completeControlLog({
      record: (change) => states.add({ ...change, at: new Date(clock.now()) }),
      pauses: () => Promise.resolve([...states.latest.values()].filter(({ state }) => state !== 'running')),
      history: states.history,
    }),
    desiredLimits: (group) => Promise.resolve(overrideOf(group)),
    limits: {
      record(change, patch) {
        const patched = { ...overrideOf(change.group), ...definedOptions(structuredClone(patch)) }
        const members = Object.entries(patched).filter(([, value]) => value !== null)
        return limits.add({
          ...change,
          ...(members.length > 0 && { override: Object.fromEntries(members) }),
          at: new Date(clock.now()),
        })
      },
      current: () =>
        Promise.resolve([...limits.latest.values()].filter(({ override }) => override !== undefined)),
      history: limits.history,
    },
  }
}

function createLog<T extends ControlChange | LimitChange>() {
  /** By group, oldest first. */
  const latest = new Map<string | undefined, T>()
  let history: Listed<T>[] = []
  let count = 0
  return {
    latest,
    add(item: T): Promise<void> {
      history = history.filter(
        ({ item: { group, at } }) =>
          group !== item.group || item.at.getTime() - at.getTime() < controlRetentionMs,
      )
      history.push({ item, position: [String(-++count)] })
      latest.delete(item.group)
      latest.set(item.group, item)
      return Promise.resolve()
    },
    history: (range: ListRange) => inRange(history, range),
  }
}
