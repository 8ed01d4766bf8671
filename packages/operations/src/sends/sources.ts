/*
 * The two ways to get the rows that `bus.send` would write. A bus builds them itself. Without one, they are built from what
 * the running instances report, which is possible only if those agree, and no code of the application shapes the rows.
 */
import { ArgumentError, InvalidOperationError, type SendOptions } from '@litebus/core'
import type { NewMessage, ServiceInstance, SubscriptionSnapshot } from '@litebus/core/adapter'
import { copyForGroup, sagaPrefix } from '@litebus/core/internal'
import { createMessageWriter, cipherOf, internalsOf, type SendDrafts } from '@litebus/processing/internal'
import type { StoreContext } from '../options.ts'
import type { SendableContract } from './types.ts'
import { optionIn } from '../notes/words.ts'

/** A contract, and how its rows are built. */
export interface Source extends SendableContract {
  /** The service's limit on a payload, or 0 for none. */
  readonly maxMessageBytes: number
  /** Its versions whose code is at hand. */
  readonly known: SendDrafts['contracts']
  readonly rowsOf: (
    version: number,
    payload: unknown,
    options: SendOptions<never>,
  ) => Promise<readonly NewMessage[]>
}

interface Service {
  readonly instances: readonly ServiceInstance[]
  readonly recorded: SubscriptionSnapshot
}

type Way = Omit<Source, 'name' | 'groups'>

/** The contracts that have a handler according to one store. */
export async function readSources(context: StoreContext): Promise<Source[]> {
  const { bus, storage } = context
  const instances = await context.store.instances()
  const recorded = await storage.subscriptions.read()
  const service = { instances, recorded }
  const drafts = bus && (await draftsOf(bus, instances))
  const handlers = [
    ...recorded.subscriptions,
    ...instances.flatMap(({ subscriptions = [] }) => subscriptions),
  ]
  return [...Map.groupBy(handlers, ({ contract }) => contract)]
    .filter(([name]) => !name.startsWith('litebus.'))
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, own]) => ({
      name,
      groups: [...new Set(own.map(({ group }) => group))],
      ...(drafts ? byBus(name, drafts, service) : byReports(name, context, service)),
    }))
}

async function draftsOf(bus: object, instances: readonly ServiceInstance[]): Promise<SendDrafts> {
  const drafts = await internalsOf(bus)?.sendDrafts()
  if (drafts === undefined)
    throw new ArgumentError(
      'expected a bus from createBus, or the MessageBusService of NestJS, found another value',
    )
  const other = instances.find(({ service = drafts.service }) => service !== drafts.service)
  if (other === undefined) return drafts
  throw new ArgumentError(
    `expected the bus of the service ${String(other.service)}, found that of ${drafts.service ?? 'an unnamed one'}: correct the bus or the storage`,
  )
}

function byBus(name: string, drafts: SendDrafts, { instances, recorded }: Service): Way {
  const known = drafts.contracts.filter((one) => one.name === name)
  const versions = versionsOf(known)
  // In an operator's shell, the module may lack the variables from which it creates its transport or its keys.
  if (versions.length === 0 || isNotLocal(name, instances)) return refused(notLocal(name))
  if (
    instances.some(({ localSends }) => localSends?.encrypts === true) &&
    !cipherOf(drafts.encryption).encrypts
  )
    return refused(
      'expected a bus that encrypts, as the running instances do, found one that does not: give it the encryption of the service',
    )
  return {
    versions,
    known,
    isValidated: true,
    maxMessageBytes: drafts.maxMessageBytes ?? 0,
    rowsOf: (version, payload, options) => drafts.rowsOf({ name, version }, payload, options, recorded),
  }
}

function byReports(name: string, context: StoreContext, { instances, recorded }: Service): Way {
  const reports = instances.flatMap(({ localSends: all }) =>
    all ? all.contracts.filter((one) => one.name === name).map((one) => ({ ...all, ...one })) : [],
  )
  const [first] = reports
  const passBus = `give this tool the bus of the service${optionIn(context.words, 'bus')}`
  if (first === undefined)
    return refused(
      isNotLocal(name, instances)
        ? notLocal(name)
        : `expected a running instance that reports how it sends ${name}, found none: ${passBus}`,
    )
  const groups = Object.entries(first.lineages)
  const isSaga = (group: string): boolean =>
    recorded.subscriptions.some((one) => one.group === group && one.contract.startsWith(sagaPrefix))
  if (reports.some(({ needsCode }) => needsCode === true) || groups.some(([group]) => isSaga(group)))
    return refused(
      `expected rows that need no code of the service, found that send middleware, a serializer or a saga shapes those of ${name}: ${passBus}`,
    )
  // A report can be as old as a heartbeat, so it also has to agree with what is recorded now.
  const lineages = new Map(groups)
  const isSettled =
    reports.every((one) => textOf(one.lineages) === textOf(first.lineages)) &&
    recorded.subscriptions.every(({ contract, group }) => contract !== name || lineages.has(group)) &&
    (recorded.lineages ?? []).every(
      ({ contract, group, lineage }) => contract !== name || lineage === (lineages.get(group) ?? lineage),
    )
  if (!isSettled)
    return refused(
      `expected the instances to agree on the handler groups of ${name}, found a difference, as during a deployment: try again later, or ${passBus}`,
    )
  const encrypts = reports.some((one) => one.encrypts)
  if (encrypts && !context.cipher.encrypts)
    return refused(
      `expected a current encryption key, since the service encrypts, found none: give this tool the encryption of the service${optionIn(context.words, 'encryption')}`,
    )
  const known = context.contracts.filter((one) => one.name === name)
  const limits = reports.map((one) => one.maxMessageBytes).filter((bytes) => bytes > 0)
  const maxMessageBytes = limits.length === 0 ? 0 : Math.min(...limits)
  return {
    versions: versionsOf(reports),
    known,
    isValidated: known.length > 0,
    maxMessageBytes,
    async rowsOf(version, payload, options) {
      const contract = known.length === 0 ? { name, version } : known.find((one) => one.version === version)
      if (contract === undefined)
        throw new ArgumentError(
          `expected version ${String(version)} of ${name} in contracts, found only ${versionsOf(known).join(', ')}: pass those of the running release`,
        )
      const message = await createMessageWriter('inbox', {
        // The writer only prepares the message.
        store: context.storage.inbox,
        contracts: [contract],
        maxMessageBytes,
        logger: context.logger,
        ...(encrypts && { encryption: context.cipher }),
      }).prepare({ contract, message: payload, options })
      return groups.map(([group, lineage]) => copyForGroup(message, group, lineage))
    },
  }
}

/** Whether the instances that handle a contract report that their `send` does not write it to the inbox. */
function isNotLocal(name: string, instances: readonly ServiceInstance[]): boolean {
  const reports = instances.flatMap(({ handles, localSends }) => (handles.includes(name) && localSends) || [])
  return reports.length > 0 && !reports.some(({ contracts }) => contracts.some((one) => one.name === name))
}

function notLocal(name: string): string {
  return `expected a job or command for the service's own handlers, found ${name}, which its bus publishes, receives as an event, or does not send to its inbox: send it from the application`
}

function refused(refusal: string): Way {
  return {
    versions: [],
    known: [],
    isValidated: false,
    maxMessageBytes: 0,
    refusal,
    rowsOf: () => Promise.reject(new InvalidOperationError(refusal)),
  }
}

function versionsOf(contracts: readonly { readonly version: number }[]): number[] {
  return [...new Set(contracts.map(({ version }) => version))].sort((a, b) => b - a)
}

function textOf(lineages: Readonly<Record<string, string>>): string {
  return JSON.stringify(Object.entries(lineages).sort(([a], [b]) => (a < b ? -1 : 1)))
}
