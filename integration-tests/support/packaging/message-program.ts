/** How modules are loaded: by `import` or by `require`. */
type ModuleFormat = 'esm' | 'cjs'

/** Where a program finds a source of a broker, and under which name it publishes there. */
export interface InstalledPlace {
  readonly system: string
  readonly url: string
  readonly destination: string
  readonly source: string
}

export interface MessageProgram {
  readonly format: ModuleFormat
  readonly storage: 'storage-memory' | 'storage-postgres'
  readonly transports: readonly (keyof typeof transports)[]
}

interface Adapter {
  readonly names: readonly string[]
  /** The expression that makes it, with `place` and `schema` at hand. */
  readonly create: string
}

const storages: Readonly<Record<MessageProgram['storage'], Adapter>> = {
  'storage-memory': { names: ['memoryStorage'], create: 'memoryStorage()' },
  'storage-postgres': {
    names: ['postgresStorage'],
    create: 'postgresStorage({ connection: process.env["DATABASE_URL"] ?? "", schema })',
  },
}

const transports = {
  'transport-memory': {
    names: ['memoryBroker', 'memoryTransport'],
    create: 'memoryTransport({ broker: memoryBroker({ queues: [{ name: place.source }] }) })',
  },
  'transport-amqp': { names: ['amqpTransport'], create: 'amqpTransport({ url: place.url })' },
  'transport-kafka': {
    names: ['kafkaTransport'],
    create: 'kafkaTransport({ brokers: new URL(place.url).host, groupId: `${place.source}-installed` })',
  },
  'transport-postgres': {
    names: ['postgresTransport'],
    create: 'postgresTransport({ connection: place.url })',
  },
  'transport-sqs': {
    names: ['sqsTransport'],
    create: `sqsTransport({ clientOptions: { endpoint: place.url, region: 'us-east-1',
      credentials: { accessKeyId: 'test', secretAccessKey: 'test' } } })`,
  },
  'transport-azure-service-bus': {
    names: ['azureServiceBusTransport'],
    create: 'azureServiceBusTransport({ connectionString: place.url })',
  },
} as const satisfies Readonly<Record<string, Adapter>>

/** The package of a transport, by what its `system` is called. */
export const packageOfSystem: Readonly<Record<string, keyof typeof transports>> = {
  memory: 'transport-memory',
  rabbitmq: 'transport-amqp',
  kafka: 'transport-kafka',
  postgresql: 'transport-postgres',
  aws_sqs: 'transport-sqs',
  servicebus: 'transport-azure-service-bus',
}

/** Packages that a program imports. */
export function packagesOf({ storage, transports: chosen }: MessageProgram): readonly string[] {
  return ['core', 'inbox', 'ingress', 'outbox', storage, ...chosen].map((name) => `@litebus/${name}`)
}

/**
 * A program that sends a message through each of its transports, from an outbox to a handler behind an inbox, and
 * prints what the handlers got. It reads `DATABASE_URL` and, as JSON in `PLACES`, a place for each transport.
 */
export function messageProgram(program: MessageProgram): string {
  const load = (names: readonly string[], name: string): string =>
    program.format === 'esm'
      ? `import { ${names.join(', ')} } from '@litebus/${name}'`
      : `const { ${names.join(', ')} } = require('@litebus/${name}')`
  return `
${load(['defineContract', 'defineHandler'], 'core')}
${load(['createInbox', 'createInboxProcessor'], 'inbox')}
${load(['createIngress'], 'ingress')}
${load(['createOutbox', 'createOutboxProcessor'], 'outbox')}
${load(storages[program.storage].names, program.storage)}
${program.transports.map((name) => load(transports[name].names, name)).join('\n')}

const contract = defineContract({ name: 'order-placed', version: 1 })
const handled = new Set()
const places = JSON.parse(process.env['PLACES'] ?? '[]')
const paths = [
${program.transports
  .map(
    (name, index) => `  () => {
    const place = places[${String(index)}]
    const schema = 'installed_${String(index)}'
    return { place, storage: ${storages[program.storage].create}, transport: ${transports[name].create} }
  },`,
  )
  .join('\n')}
]

async function main() {
  const running = []
  for (const open of paths) {
    const { place, storage, transport } = open()
    ${program.storage === 'storage-postgres' ? 'await storage.schema.migrate()' : ''}
    const outbox = createOutbox({ store: storage.outbox, contracts: [contract] })
    const routing = { resolve: () => ({ destination: place.destination }) }
    const relay = createOutboxProcessor({ store: storage.outbox, transport, routing, retention: true })
    const inbox = createInbox({ store: storage.inbox, contracts: [contract] })
    const ingress = createIngress({ transport, source: place.source, allowLossyDiscards: true, inbox, contracts: [contract] })
    const handle = (payload${program.format === 'esm' ? ': unknown' : ''}) => void handled.add(JSON.stringify(payload))
    const handlers = [defineHandler({ contract, handle })]
    const worker = createInboxProcessor({ store: storage.inbox, handlers, retention: true })
    relay.start()
    worker.start()
    await ingress.start()
    running.push(relay, ingress, worker)
    await outbox.enqueue(contract, { id: place.source })
  }
  while (handled.size < paths.length) await new Promise((resolve) => setTimeout(resolve, 20))
  console.log([...handled].join('\\n'))
  await Promise.all(running.map((one) => one.stop()))
  process.exit()
}
void main()
`
}

/** What a program prints when every message arrived. */
export function expectedOutput(places: readonly InstalledPlace[]): readonly string[] {
  return places.map(({ source }) => JSON.stringify({ id: source })).sort()
}
