import { silentLogger } from '@litebus/core'
import { receiverTopic } from '@litebus/core/adapter'
import {
  createServiceOperations,
  followMessage,
  type ExplainedMessage,
  type TrailStep,
} from '@litebus/operations'
import { postgresStorageDefaults } from '@litebus/storage-postgres'
import { Pool } from 'pg'
import { installationsOf, locateService } from '../catalog.ts'
import { commandLine } from '../command-line.ts'
import { openStorage } from '../connections.ts'
import { readSettings } from '../settings.ts'
import { json as toJson, plain } from '../terminal.ts'
import { timeOf, type Invocation, type Service } from './invocation.ts'
import { lastErrorOf, placeOf, statusOf } from './message-columns.ts'
import { adviceOn } from './remedies.ts'
import { loadEncryption } from '../load-encryption.ts'

type Tracing = Invocation<{ readonly withConfig?: readonly string[] }>
type Closers = (() => Promise<void>)[]
type Step = TrailStep & ExplainedMessage

/** Draws the causes and effects of a message. Returns whether every service could be searched. */
export async function trace(invocation: Tracing): Promise<boolean> {
  const closers: Closers = []
  try {
    return await printTrail(invocation, await openServices(invocation, closers))
  } finally {
    for (const close of closers.reverse()) await close()
  }
}

async function printTrail(
  { terminal, json, argument = '' }: Tracing,
  services: ReadonlyMap<string, Service>,
): Promise<boolean> {
  const trail = await followMessage(
    Object.fromEntries([...services].map(([name, { operations }]) => [name, operations])),
    argument,
  )
  const failed = trail.unavailable.map(({ service, error }) => `${service} (${error})`).join(', ')
  const problem = `expected to search all services, found these unavailable: ${failed}; litebus status shows the cause`
  if (trail.unavailable.length === services.size) throw new Error(problem)

  const steps = await withReasons(trail.steps, services)
  if (json) terminal.out(toJson({ ...trail, steps }))
  else {
    terminal.err(plain(`Searched ${[...services.keys()].join(', ')}`))
    if (steps.length === 0)
      terminal.err(
        "No message has this id, sender's id, key or correlation id. For other databases, add --with-config FILE.",
      )
    else terminal.out(draw(steps).join('\n'))
    for (const [name, service] of services) {
      const own = steps.filter((step) => step.service === name)
      const end =
        trail.isTruncated || failed !== '' ? undefined : own.find((step) => isUnreceived(step, steps))
      for (const advice of [
        await adviceOn(service, own),
        end === undefined ? '' : await replayAdvice(service, end, services),
      ])
        if (advice !== '') terminal.err(advice)
    }
  }
  if (trail.isTruncated)
    terminal.err('The trail may be longer: litebus show ID lists what one message caused')
  if (failed !== '') terminal.err(plain(problem))
  return failed === ''
}

async function withReasons(
  steps: readonly TrailStep[],
  services: ReadonlyMap<string, Service>,
): Promise<readonly Step[]> {
  const explained = new Map<TrailStep, ExplainedMessage | undefined>()
  for (const [name, { operations }] of services) {
    const unfinished = steps.filter(
      ({ service, message }) => service === name && message.state !== 'succeeded',
    )
    for (const [axis, own] of Map.groupBy(unfinished, ({ message }) => message.axis)) {
      const ids = own.map(({ message }) => message.id)
      // Without its reason, a step still shows its state.
      const page = await operations.messages({ axis, ids, limit: ids.length }).catch(() => undefined)
      for (const step of own)
        explained.set(
          step,
          page?.items.find(({ message }) => message.id === step.message.id),
        )
    }
  }
  return steps.map((step) => ({ ...step, ...explained.get(step) }))
}

/** Opens all services of each database. They share a pool, so that their number does not exhaust the server. */
async function openServices(
  { settings, scope, options, terminal }: Tracing,
  closers: Closers,
): Promise<ReadonlyMap<string, Service>> {
  const sources = [{ settings, scope }]
  for (const config of options.withConfig ?? [])
    sources.push({
      settings: await locateService(await readSettings({ config }, { ...terminal, env: {} })),
      // In a suggested command, the variable would override the file.
      scope: { database: Boolean(terminal.env['LITEBUS_DATABASE_URL']) && 'URL', config },
    })
  const services = new Map<string, Service>()
  const seen = new Set<string>()
  for (const source of sources) {
    const {
      database,
      tablePrefix,
      service: selected,
      schema: own = postgresStorageDefaults.schema,
    } = source.settings
    const pool = new Pool({ connectionString: database, max: 4, connectionTimeoutMillis: 10_000 })
    pool.on('error', () => undefined)
    closers.push(() => pool.end())
    const found = await installationsOf(source.settings)
    for (const { schema, service } of found.length === 0 ? [{ schema: own, service: selected }] : found) {
      const location = JSON.stringify([database, schema, tablePrefix])
      if (seen.has(location)) continue
      seen.add(location)
      const name = service ?? schema
      const storage = openStorage({ ...source.settings, schema }, silentLogger, pool)
      closers.push(() => storage.close())
      services.set(services.has(name) ? `${name} (${String(seen.size)})` : name, {
        storage,
        operations: createServiceOperations({
          storage,
          logger: silentLogger,
          ...(await loadEncryption(source.settings)),
        }),
        scope: { ...source.scope, service, schema: service === undefined && schema },
      })
    }
  }
  return services
}

function draw(steps: readonly Step[], parent?: number, indent = ''): readonly string[] {
  const children = [...steps.entries()].filter(([, step]) => step.parent === parent)
  return children.flatMap(([index, step], position) => {
    const { service, message } = step
    const [branch, below] =
      parent === undefined ? ['', ''] : position === children.length - 1 ? ['└─ ', '   '] : ['├─ ', '│  ']
    const status = isPublished(step) ? 'published' : statusOf(step)
    const text = [`${service} ${placeOf(message)}`, message.contractName, status, lastErrorOf(message)].join(
      '  ',
    )
    return [
      plain(`${message.id}  ${timeOf(message.createdAt)}  ${indent}${branch}${text}`).trimEnd(),
      ...draw(steps, index, indent + below),
    ]
  })
}

function isPublished({ message }: Step): boolean {
  return message.axis === 'outbox' && message.state === 'succeeded'
}

function isUnreceived(step: Step, steps: readonly Step[]): boolean {
  const index = steps.indexOf(step)
  return (
    isPublished(step) && step.message.bytes !== undefined && !steps.some(({ parent }) => parent === index)
  )
}

/** A message that is unseen need not be lost. */
async function replayAdvice(
  { scope, storage }: Service,
  { message: { id } }: Step,
  searched: ReadonlyMap<string, Service>,
): Promise<string> {
  const topic = (await storage.outbox.get(id))?.message.topic
  const receiver = topic?.startsWith(receiverTopic) === true ? topic.slice(receiverTopic.length) : undefined
  if (receiver !== undefined && !searched.has(receiver))
    return `\n${id}: Its receiver ${plain(receiver)} was not searched. To search its database, add --with-config FILE.`
  const check =
    receiver === undefined
      ? 'For other databases, add --with-config FILE. Start the subscriber, with movedFrom if the stream was misspelt'
      : `Start ${plain(receiver)}`
  return `\n${id}: No searched service has received it. ${check}; if it is still missing:
  ${commandLine('replay', undefined, { message: id, reason: 'TEXT', ...scope })}`
}
