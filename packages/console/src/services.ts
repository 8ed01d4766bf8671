import type { Clock, Logger } from '@litebus/core'
import { withTimeout } from '@litebus/core/adapter'
import { createOperations, type Finding, type Operations } from '@litebus/operations'
import { changingCalls, isPartitioned, withEachCall } from '@litebus/operations/internal'
import { accessTo, type ServiceAccess } from './http/access.ts'
import { HttpError } from './http/errors.ts'
import { watched, type WatchedPartitions } from './partitions.ts'
import { createRuns, type Runs } from './redrive/runs.ts'
import { ReplayRuns } from './replay/runs.ts'
import type { Access, ConsoleService } from './types.ts'
import { consoleWords } from './ui/words.ts'

/** A service of the console. */
export interface Service {
  /** Only the single service of a console can be without a name. */
  readonly name: string | undefined
  /** Its reads wait for the storage only for a limited time, except `doctor`. */
  readonly operations: Operations
  /** Limits a wait in the same way. */
  readonly inTime: <T>(work: Promise<T>) => Promise<T>
  /** The latest version of a contract, if the console has it. */
  readonly versionOf: (contract: string) => number | undefined
  readonly allowSend: boolean
  readonly partitions: WatchedPartitions | undefined
  /** The latest run of `doctor`, with and without error texts. */
  readonly checked: Map<Operations, { readonly at: number; readonly findings: Promise<readonly Finding[]> }>
  readonly runs: Runs
  readonly replays: ReplayRuns
}

/** A service, with its operations for users who may not read payloads. */
interface OpenService extends Service {
  readonly withoutErrorTexts: Operations
}

const readTimeoutMs = 10_000

function onLate(): Error {
  return new Error(
    `The storage did not answer within ${String(readTimeoutMs / 1000)} s: check its load and the network`,
  )
}

/** Limits the wait of each read. A change is awaited to its end, and a run of `doctor` is shared by later pages. */
function limited(operations: Operations, inTime: Service['inTime']): Operations {
  return withEachCall(operations, (name, call) =>
    changingCalls.has(name) || name === 'doctor' ? call(operations) : inTime(call(operations)),
  )
}

/** @throws OptionsError naming every fault. */
export function openService(
  name: string | undefined,
  given: ConsoleService,
  shared: { readonly clock: Clock; readonly logger: Logger },
  allowSend: boolean,
): OpenService {
  const view = isPartitioned(given) ? watched(given.storage) : undefined
  const options = { ...given, ...shared, words: consoleWords, ...(view && { storage: view.storage }) }
  const { contracts = [] } = options
  const inTime: Service['inTime'] = (work) =>
    withTimeout(work, { clock: shared.clock, limitMs: readTimeoutMs, onLate })
  return {
    name,
    operations: limited(createOperations(options), inTime),
    withoutErrorTexts: limited(createOperations({ ...options, hideErrorTexts: true }), inTime),
    inTime,
    versionOf: (contract) =>
      Math.max(0, ...contracts.filter((one) => one.name === contract).map(({ version }) => version)) ||
      undefined,
    allowSend,
    partitions: view?.partitions,
    checked: new Map(),
    runs: createRuns(shared),
    replays: new ReplayRuns(shared.logger),
  }
}

/**
 * Finds the service of a request, the user's access to it, and all services that the user may view.
 *
 * @throws HttpError if the user may not view it. An unknown service gets the same answer.
 */
export function chooseService(
  all: readonly OpenService[],
  user: Access,
  { method, url }: Request,
): Service & { readonly access: ServiceAccess; readonly services: readonly Service[] } {
  const services = all.flatMap(({ withoutErrorTexts, ...one }) => {
    const { permissions } = accessTo(user, one.name)
    if (!permissions.includes('view')) return []
    return permissions.includes('payloads') ? one : { ...one, operations: withoutErrorTexts }
  })
  const named = all[0]?.name === undefined ? null : new URL(url).searchParams.get('service')
  // The target of a change must not depend on who makes it.
  const wanted = named ?? (method === 'POST' ? all : services)[0]?.name
  const service = services.find(({ name }) => name === wanted)
  if (service === undefined)
    throw new HttpError(
      403,
      named === null
        ? 'You need the "view" permission for this.'
        : 'This service does not exist, or you need the "view" permission for it.',
    )
  return { ...service, services, access: accessTo(user, service.name) }
}
