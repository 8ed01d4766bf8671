import { ServiceBusAdministrationClient } from '@azure/service-bus'
import { OptionsError, TopologyMismatchError } from '@litebus/core'
import {
  missingPermission,
  missingResource,
  serviceLayout,
  serviceNames,
  sleep,
  withTimeout,
  type Finding,
  type ServiceDescription,
  type ServiceLayout,
  type ServiceTopology,
  type TopologyResource,
} from '@litebus/core/adapter'
import { entityFindings, type Properties } from './entity-findings.ts'
import { codeOf, unusable } from './errors.ts'
import { entityOf, type ResolvedServiceBusOptions, type ServiceBusEntity } from './options.ts'

type Request<T = Properties> = (
  admin: ServiceBusAdministrationClient,
  how: { abortSignal: AbortSignal },
) => Promise<T>

interface ManagedEntity extends TopologyResource {
  readonly get: Request
  readonly create: Request
  readonly remove: Request<unknown>
}

const topicSettings = Object.freeze({ supportOrdering: true })

/** Handlers retry in the inbox, so only crashes and outages use up deliveries; a dead letter would break key order. */
const sourceSettings = Object.freeze({
  requiresSession: true,
  maxDeliveryCount: 1000,
  lockDuration: 'PT1M',
  deadLetteringOnMessageExpiration: true,
})

/** The most that Microsoft's emulator accepts. */
const emulatorDeliveryCount = 10

/** For an entity that another request is creating or deleting, or that was just created and is not visible yet. */
const polls = { attempts: 20, intervalMs: 250 }

/** A topic per stream with a session subscription per service, and a session queue per receiver of commands. */
export function serviceBusServiceTopology(
  description: ServiceDescription,
  options: ResolvedServiceBusOptions,
  declare: (entity: ServiceBusEntity) => void,
): ServiceTopology {
  const layout = serviceLayout(description, {
    ...serviceNames,
    subscription: (service, stream) => `${serviceNames.stream(stream)}/Subscriptions/${service}`,
  })
  const entities = entitiesOf(description.service, layout, options)
  const declared = new Set<string>()
  const declareAs = (kind: string, name: string, found: Properties = {}): void => {
    const { maxDeliveryCount = sourceSettings.maxDeliveryCount, enablePartitioning = false } = found
    declared.add(name)
    declare({
      name,
      sessions: true,
      queue: kind === 'queue',
      maxDeliveryCount,
      partitioned: enablePartitioning,
    })
  }
  /** Rows of an earlier release can have destinations that the description lacks; they need sessions too. */
  const routeTo = (kind: string, destination: string) => {
    if (!declared.has(destination)) declareAs(kind, destination)
    return { destination }
  }
  for (const { kind, name } of entities) declareAs(kind, name)

  const findings = new Map<string, readonly Finding[]>()
  let admin: ServiceBusAdministrationClient | undefined
  const namespace = (): Namespace => ({ admin: (admin ??= administrationClientOf(options)), options })
  const run = async (creates: boolean): Promise<void> => {
    for (const entity of entities) {
      const found = await ensure(entity, namespace(), creates)
      if (found.requiresSession === false)
        throw new TopologyMismatchError(
          `expected the ${entity.kind} ${entity.name} to require sessions, found that it does not, so keys would lose their order; empty it, and recreate it as bus.topology() lists it`,
        )
      declareAs(entity.kind, entity.name, found)
      findings.set(entity.name, entityFindings(entity, found))
    }
  }
  return {
    ...layout.paths,
    resources: entities.map(({ kind, name, settings }) => ({ kind, name, settings })),
    eventRoute: (stream) => routeTo('topic', serviceNames.stream(stream)),
    commandRoute: (service) => routeTo('queue', serviceNames.commands(service)),
    apply: () => run(true),
    verify: () => run(false),
    async remove({ name }) {
      for (const entity of entities) if (entity.name === name) await remove(entity, namespace())
    },
    findings: () => [...findings.values()].flat(),
    async inspect(stream) {
      const name = serviceNames.stream(stream)
      const found = await read({ kind: 'topic', name }, namespace(), (client, how) =>
        client.getTopicRuntimeProperties(name, how).catch((error: unknown) => {
          // The SDK cannot parse an answer that lacks the counts.
          if (
            (error as { readonly statusCode?: number }).statusCode !== 200 ||
            codeOf(error) === 'MessageEntityNotFoundError'
          )
            throw error
          return { subscriptionCount: undefined }
        }),
      )
      return { exists: found !== undefined, subscribers: found === undefined ? 0 : found.subscriptionCount }
    },
  }
}

function entitiesOf(
  service: string,
  { streams, subscriptions, commandQueues }: ServiceLayout,
  options: ResolvedServiceBusOptions,
): ManagedEntity[] {
  const { connectionString = '' } = options
  /** A subscription has no such setting: it follows its topic. */
  const partitioningOf = (name: string): Properties =>
    entityOf(options, name)?.partitioned === true ? { enablePartitioning: true } : {}
  const createSource = (create: (settings: Properties) => Promise<Properties>): Promise<Properties> =>
    create(sourceSettings).catch((error: unknown) => {
      if (!/UseDevelopmentEmulator=true/iu.test(connectionString)) throw error
      return create({ ...sourceSettings, maxDeliveryCount: emulatorDeliveryCount })
    })
  return [
    ...streams.map((name): ManagedEntity => ({
      kind: 'topic',
      name,
      settings: { ...topicSettings, ...partitioningOf(name) },
      get: (admin, how) => admin.getTopic(name, how),
      remove: (admin, how) => admin.deleteTopic(name, how),
      create: (admin, how) => admin.createTopic(name, { ...topicSettings, ...partitioningOf(name), ...how }),
    })),
    ...subscriptions.map(({ name, stream }): ManagedEntity => ({
      kind: 'subscription',
      name,
      settings: sourceSettings,
      get: (admin, how) => admin.getSubscription(stream, service, how),
      remove: (admin, how) => admin.deleteSubscription(stream, service, how),
      create: (admin, how) =>
        createSource((settings) => admin.createSubscription(stream, service, { ...settings, ...how })),
    })),
    ...commandQueues.map((name): ManagedEntity => ({
      kind: 'queue',
      name,
      settings: { ...sourceSettings, ...partitioningOf(name) },
      get: (admin, how) => admin.getQueue(name, how),
      remove: (admin, how) => admin.deleteQueue(name, how),
      create: (admin, how) =>
        createSource((settings) => admin.createQueue(name, { ...settings, ...partitioningOf(name), ...how })),
    })),
  ]
}

interface Namespace {
  readonly admin: ServiceBusAdministrationClient
  readonly options: ResolvedServiceBusOptions
}

type Named = Pick<TopologyResource, 'kind' | 'name'>

/** The answer 409: the entity exists already, or another request is changing it. */
const conflict = Symbol('conflict')

/** Undefined if the entity is missing. */
async function ask<T>(
  entity: Named,
  { admin, options }: Namespace,
  request: Request<T>,
): Promise<T | typeof conflict | undefined> {
  const { clock, answerTimeoutMs: limitMs } = options
  const abort = new AbortController()
  try {
    return await withTimeout(request(admin, { abortSignal: abort.signal }), { clock, limitMs })
  } catch (error) {
    abort.abort()
    const { statusCode, message = '' } = error as { readonly statusCode?: number; readonly message?: string }
    if (statusCode === 409) return conflict
    if (statusCode === 404 || codeOf(error) === 'MessageEntityNotFoundError') return undefined
    throw explain(entity, statusCode, message) ?? unusable(entity.name, error)
  }
}

/** Like {@link ask}, but waits for the end of a conflict, which does not mean that the entity is missing. */
async function read<T>(entity: Named, namespace: Namespace, request: Request<T>): Promise<T | undefined> {
  for (let attempt = 0; attempt < polls.attempts; attempt += 1) {
    const found = await ask(entity, namespace, request)
    if (found !== conflict) return found
    await sleep(namespace.options.clock, polls.intervalMs)
  }
  throw unusable(entity.name, { code: 'a conflicting operation' })
}

/** Waits until a new entity can be read, so that no later check takes it for lost. */
async function ensure(entity: ManagedEntity, namespace: Namespace, creates: boolean): Promise<Properties> {
  let isCreated = false
  for (let attempt = 0; attempt < polls.attempts; attempt += 1) {
    const found = await read(entity, namespace, entity.get)
    if (found !== undefined) return found
    if (!creates) throw missingResource(entity)
    if (!isCreated) {
      isCreated = typeof (await ask(entity, namespace, entity.create)) === 'object'
      if (isCreated) continue
    }
    await sleep(namespace.options.clock, polls.intervalMs)
  }
  throw unusable(entity.name, {
    code: isCreated ? 'that the new entity is not visible yet' : 'a conflicting operation',
  })
}

async function remove(entity: ManagedEntity, namespace: Namespace): Promise<void> {
  if ((await ask(entity, namespace, entity.remove)) !== conflict) return
  if ((await read(entity, namespace, entity.get)) !== undefined)
    throw unusable(entity.name, { code: 'a conflicting operation' })
}

/** Omits the SDK's error, which holds the request with its token. */
function explain({ kind, name }: Named, status: number | undefined, reason: string): Error | undefined {
  if (status === 401)
    return missingPermission(
      "Manage (the role Azure Service Bus Data Owner; 'verify' needs it too)",
      `${name} (a wrong key and the firewall of the namespace cause the same answer)`,
    )
  if (status === undefined || ![200, 400, 403].includes(status)) return undefined
  // The service has no error code of its own for this refusal. Its text can quote the name.
  const advice = /partition/iu.test(reason.replaceAll(name, ''))
    ? `declare { name: '${name}', partitioned: true } in the transport option entities if the namespace is partitioned, and omit partitioned in a Premium namespace that is not`
    : 'check that the namespace is Standard or Premium, is within its quotas, and has no other kind of entity with this name'
  return new TopologyMismatchError(
    `expected Service Bus to provide the ${kind} ${name}, found an error with HTTP status ${String(status)} (${reason.slice(0, 300)}); ${advice}`,
  )
}

function administrationClientOf({
  administrationClient,
  connectionString,
  namespace,
}: ResolvedServiceBusOptions): ServiceBusAdministrationClient {
  if (administrationClient !== undefined) return administrationClient
  // The bus repeats a start that finds the service unavailable.
  const settings = { retryOptions: { maxRetries: 0 } }
  if (connectionString !== undefined) return new ServiceBusAdministrationClient(connectionString, settings)
  if (namespace !== undefined && !('signature' in namespace.credential))
    return new ServiceBusAdministrationClient(namespace.host, namespace.credential, settings)
  throw new OptionsError('azureServiceBusTransport', [
    "expected administrationClient beside createClient or a SAS credential, found none; pass one, or create the entities that bus.topology() lists and set the bus option topology: 'assume'",
  ])
}
