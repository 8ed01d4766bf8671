import type { MessageSummary, SearchField } from '@litebus/core/adapter'
import { errorType } from '@litebus/core/internal'
import { isStorable, readRequest } from './arguments.ts'
import type { FindRequest } from './types.ts'
import type { Operations } from './operations-type.ts'

/** A stored message on a {@link Trail}. */
export interface TrailStep {
  /** The service that has it. */
  readonly service: string
  /** The message. */
  readonly message: MessageSummary
  /** Index of the step that led to it: the sender's outbox message, or else the message whose handler sent it. */
  readonly parent?: number
  /** Milliseconds since the parent was stored. The clocks of two databases may differ. */
  readonly afterMs?: number
}

/** The messages that a search has found, with their causes and effects. */
export interface Trail {
  /** The newest 200 messages at most. Each comes after its parent. */
  readonly steps: readonly TrailStep[]
  /** Whether there may be more. */
  readonly isTruncated: boolean
  /** Set if a service has not searched the idempotency keys of all its tenants. See `allTenants` of `find`. */
  readonly isNarrowed?: true
  /** The services, or partitions of them, that could not be searched, with the type of each error. */
  readonly unavailable: readonly { readonly service: string; readonly error: string }[]
}

const mostSteps = 200
const mostSearches = 100
const links: readonly SearchField[] = ['id', 'sourceId', 'causationId', 'correlationId']

/** Searches several services, by name, as `find` does, and follows the ids of what it finds in both directions. */
export async function followMessage(
  services: Readonly<Record<string, Pick<Operations, 'find'>>>,
  text: string,
  { allTenants }: Pick<FindRequest, 'allTenants'> = {},
): Promise<Trail> {
  readRequest('find', { text, allTenants })
  const found = new Map<string, TrailStep>()
  const errors = new Map<string, string>()
  const ids = new Set<string>()
  const narrowed = new Set<string>()
  const search = async (wanted: string, by?: readonly SearchField[]): Promise<void> => {
    const searches = Object.entries(services).map(async ([service, operations]) => {
      if (errors.has(service)) return []
      try {
        const request = { by, limit: mostSteps + 1, allTenants }
        const { items, isNarrowed, unavailablePartitions = [] } = await operations.find(wanted, request)
        if (isNarrowed === true) narrowed.add(service)
        for (const name of unavailablePartitions)
          errors.set(`${service} (partition ${name})`, 'StoreUnavailableError')
        return items.map((message) => ({
          service,
          message,
        }))
      } catch (error) {
        errors.set(service, errorType(error))
        return []
      }
    })
    for (const step of (await Promise.all(searches)).flat()) {
      const { axis, id, correlationId, sourceId, causationId } = step.message
      found.set(`${id} ${axis} ${step.service}`, step)
      for (const link of [correlationId, id, sourceId, causationId])
        if (isStorable(link) && link.trim() !== '') ids.add(link)
    }
  }
  await search(text)
  let searches = 0
  // The first search can fill the trail with one side of a loop, so its newest message is always followed.
  for (const id of ids) {
    if ((found.size > mostSteps && searches > 0) || ++searches > mostSearches) break
    await search(id, links)
  }
  return {
    steps: inCausalOrder([...found.values()]),
    isTruncated: found.size > mostSteps || searches > mostSearches,
    ...(narrowed.size > 0 && { isNarrowed: true }),
    unavailable: [...errors].map(([service, error]) => ({ service, error })),
  }
}

/** The cut is by time, so that a long chain keeps all its services. */
function inCausalOrder(found: readonly TrailStep[]): TrailStep[] {
  const byTime = found
    .toSorted((a, b) => a.message.createdAt.getTime() - b.message.createdAt.getTime())
    .slice(-mostSteps)
  const parents = new Map(byTime.map((step) => [step, parentOf(step, byTime)]))
  const steps: TrailStep[] = []
  const add = (step: TrailStep, parent?: number): void => {
    if (!parents.delete(step)) return
    const afterMs = Math.max(
      0,
      step.message.createdAt.getTime() - Number(steps[parent ?? -1]?.message.createdAt),
    )
    const index = steps.push(parent === undefined ? step : { ...step, parent, afterMs }) - 1
    for (const child of byTime) if (parents.get(child) === step) add(child, index)
  }
  // Senders choose the ids, so these can form a cycle, which has no root.
  for (const step of [...byTime.filter((one) => parents.get(one) === undefined), ...byTime]) add(step)
  return steps
}

function parentOf({ service, message }: TrailStep, steps: readonly TrailStep[]): TrailStep | undefined {
  const { axis, id, sourceId = id, causationId } = message
  const stored = (within: string, wanted: string | undefined): TrailStep[] =>
    steps.filter((step) => step.message.axis === within && step.message.id === wanted)
  const [sent] = axis === 'inbox' ? stored('outbox', sourceId) : []
  const causes = stored('inbox', causationId)
  return sent ?? causes.find((step) => step.service === service) ?? causes[0]
}
