import type { Clock, Logger } from '@litebus/core'
import {
  createReruns,
  type Reruns,
  createSends,
  type Sends,
  createServiceOperations,
  type Finding,
  type Operations,
  type ServiceOperations,
  type LimitOperations,
  type RecoveryOperations,
} from '@litebus/operations'
import {
  createListQueries,
  type ListQueries,
  createStepReruns,
  type StepReruns,
  createSignals,
  type BulkSignals,
  createStepQueries,
  type StepQueries,
} from '@litebus/operations/internal'
import { accessTo, type ServiceAccess } from './http/access.ts'
import { HttpError } from './http/errors.ts'
import { isPartitioned, watched, type WatchedPartitions } from './partitions.ts'
import { createRuns, type Runs } from './redrive/runs.ts'
import { ReplayRuns } from './replay/runs.ts'
import type { Access, ConsoleService } from './types.ts'

/** A service of the console. */
export interface Service {
  /** Only the single service of a console can be without a name. */
  readonly name: string | undefined
  readonly operations: ServiceOperations & LimitOperations & RecoveryOperations
  readonly reruns: Reruns
  readonly stepReruns: StepReruns
  readonly signals: BulkSignals
  /** The same without contracts, to preview a signal whose payload has not been entered yet. */
  readonly uncheckedSignals: Pick<BulkSignals, 'preview'>
  /** The latest version of a contract, if the console has it. */
  readonly versionOf: (contract: string) => number | undefined
  /** Only with the option `allowSend`. */
  readonly sends: Sends | undefined
  readonly steps: StepQueries
  readonly lists: ListQueries
  readonly partitions: WatchedPartitions | undefined
  /** The latest run of `doctor`, with and without error texts. */
  readonly checked: Map<Operations, { readonly at: number; readonly findings: Promise<readonly Finding[]> }>
  readonly runs: Runs
  readonly replays: ReplayRuns
}

/** A service, with its operations for users who may not read payloads. */
interface OpenService extends Service {
  readonly withoutErrorTexts: Pick<
    Service,
    'operations' | 'signals' | 'uncheckedSignals' | 'steps' | 'lists' | 'reruns' | 'stepReruns'
  >
}

/** @throws OptionsError naming every fault. */
export function openService(
  name: string | undefined,
  given: ConsoleService,
  shared: { readonly clock: Clock; readonly logger: Logger },
  allowSend: boolean,
): OpenService {
  const view = isPartitioned(given) ? watched(given.storage) : undefined
  const { contracts = [], bus, ...options } = { ...given, ...shared, ...(view && { storage: view.storage }) }
  const open = (
    hideErrorTexts: boolean,
  ): Pick<
    Service,
    'operations' | 'signals' | 'uncheckedSignals' | 'steps' | 'lists' | 'reruns' | 'stepReruns'
  > => {
    return {
      operations: createServiceOperations({ ...options, hideErrorTexts, contracts }),
      signals: createSignals({ ...options, hideErrorTexts, contracts }),
      uncheckedSignals: createSignals({ ...options, hideErrorTexts }),
      steps: createStepQueries({ ...options, hideErrorTexts }),
      lists: createListQueries({ ...options, hideErrorTexts }),
      stepReruns: createStepReruns({ ...options, hideErrorTexts }),
      reruns: createReruns({ ...options, hideErrorTexts }),
    }
  }
  const withoutErrorTexts = open(true)
  // All users can follow a redrive.
  const runs = createRuns({ deadLetters: withoutErrorTexts.operations.deadLetters, ...shared })
  return {
    name,
    ...open(false),
    withoutErrorTexts,
    versionOf: (contract) =>
      Math.max(0, ...contracts.filter((one) => one.name === contract).map(({ version }) => version)) ||
      undefined,
    sends: allowSend ? createSends({ ...options, contracts, bus }) : undefined,
    partitions: view?.partitions,
    checked: new Map(),
    runs,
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
    return permissions.includes('payloads') ? one : { ...one, ...withoutErrorTexts }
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
