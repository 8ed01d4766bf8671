/* The releases of a service, changed as docs/guides/services.md says. */
import type { Change, ContractName, HandlerSpec, ServiceSpec } from './history.ts'
import type { Journal, Subscriber } from './journal.ts'
import type { Packages } from './previous-packages.ts'

interface Placement {
  readonly subscriber: Subscriber
  readonly group: string
}

export interface Release extends Omit<ServiceSpec, 'handlers'> {
  readonly service: string
  readonly handlers: readonly Placement[]
  readonly removed: readonly Placement[]
  readonly movedFrom: Readonly<Record<string, string>>
  readonly hasMovedDesk?: true
  readonly lacksLoanStep?: true
  readonly packages?: Packages
  /** The number of deployments before it. */
  readonly revision?: number
  /** On partitions, whether it lacks the one without tenants. */
  readonly lacksSpare?: boolean
}

/** A start of, or a rollback to, a release that removes a group also removes the handlers that a later one adds there. */
export function removeAgain({ handlers, removed }: Release, later: Release): void {
  for (const { group, subscriber } of later.handlers)
    if (
      group !== 'default' &&
      removed.some((one) => one.group === group) &&
      !handlers.some((one) => one.group === group || one.subscriber === subscriber)
    )
      subscriber.since = Infinity
}

/** Makes the releases of one service. */
export function createReleases(service: string, journal: Journal) {
  /** Rows of a former handler may remain in its group, so no other handler of the contract takes its place. */
  const places = new Map<string, Subscriber>()
  const add = (release: Release, { contract, group, kind }: HandlerSpec): Release => {
    const name = `${service}/${group}/${contract}`
    if (places.has(name)) return release
    const subscriber = { name, service, contract, kind, since: Infinity, movedAt: Infinity }
    places.set(name, subscriber)
    journal.subscribers.push(subscriber)
    return { ...release, handlers: [...release.handlers, { subscriber, group }] }
  }
  return {
    first(spec: ServiceSpec): Release {
      const missing = (['job', 'command', 'timer', 'tick'] satisfies ContractName[])
        .filter((contract) => !spec.handlers.some((handler) => handler.contract === contract))
        .map((contract): HandlerSpec => ({ contract, group: 'default', kind: 'transactional' }))
      const empty = { ...spec, service, handlers: [], removed: [], movedFrom: {} }
      return [...spec.handlers, ...missing].reduce<Release>(add, empty)
    },
    next(previous: Release, change: Change): Release {
      const release = {
        ...previous,
        lacksSpare: previous.lacksSpare !== true,
        revision: (previous.revision ?? 0) + 1,
      }
      const { handlers, removed, movedFrom } = release
      if ('add' in change) return add(release, change.add)
      if ('cronSeconds' in change) return release.cronSeconds ? { ...release, ...change } : release
      if ('hasMovedDesk' in change) return { ...release, ...change }
      if ('dropMovedFrom' in change) return { ...release, movedFrom: {} }
      if ('remove' in change) {
        const events = handlers.filter(({ subscriber }) => ['placed', 'paid'].includes(subscriber.contract))
        const gone = events[change.remove % events.length]
        if (gone === undefined) return release
        gone.subscriber.since = Infinity
        return { ...release, handlers: handlers.filter((one) => one !== gone), removed: [...removed, gone] }
      }
      const index = change.move % handlers.length
      const { subscriber, group } = handlers[index] as Placement
      const place = `${service}/${change.to}/${subscriber.contract}`
      if (group === change.to || (places.get(place) ?? subscriber) !== subscriber) return release
      places.set(place, subscriber)
      subscriber.movedAt = Math.min(subscriber.movedAt, journal.step())
      return {
        ...release,
        handlers: handlers.with(index, { subscriber, group: change.to }),
        movedFrom: { ...movedFrom, [change.to]: group },
      }
    },
  }
}
