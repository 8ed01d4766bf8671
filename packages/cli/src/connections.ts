import { silentLogger, type Transport } from '@litebus/core'
import { brokerPlace, createRedrive, storePlace, type DeadLetterPlace, type Redrive } from '@litebus/redrive'
import { postgresStorage, type PostgresStorage } from '@litebus/storage-postgres'
import { isDatabaseUrl, sessionOf } from './catalog.ts'
import { readKafkaAddress } from './kafka-address.ts'
import { loadServiceBus, loadSqs, notInstalled } from './on-demand.ts'
import { userOf, type Settings } from './settings.ts'
import { plain, type Terminal } from './terminal.ts'
import { UsageError } from './usage-error.ts'

/** Opens the configured storage. */
export function openStorage({ database, schema, tablePrefix }: Settings): PostgresStorage {
  if (database === undefined) {
    throw new UsageError(
      'expected a database, found none: pass --database postgres://user@host/name, or set LITEBUS_DATABASE_URL; --database postgres:// uses PGHOST, PGUSER and the other PG variables',
    )
  }
  if (!isDatabaseUrl(database)) {
    throw new UsageError('expected --database to be postgres://user@host/name, found something else')
  }
  return postgresStorage({
    connection: database,
    listen: false,
    logger: silentLogger,
    ...(schema === undefined ? {} : { schema }),
    ...(tablePrefix === undefined ? {} : { tablePrefix }),
  })
}

/** The redrive tool, opened on all configured places. */
export interface OpenTool extends AsyncDisposable {
  /** Whether a redrive has started and can therefore be resumed. */
  readonly hasBegun: (redriveId: string) => Promise<boolean>
  readonly redrive: Redrive
  /** Host, port and name of the database; undefined if it could not be reached. */
  readonly address: string | undefined
  /** All configured places. */
  readonly places: readonly DeadLetterPlace[]
  /**
   * Names of the places whose broker connection has no known user. The database user, who writes the audit log, is
   * checked instead.
   */
  readonly withoutUser: readonly string[]
}

/** Opens all places. */
export async function openTool(settings: Settings, terminal: Terminal): Promise<OpenTool> {
  const storage = openStorage(settings)
  const transports: Transport[] = []
  const close = async (): Promise<void> => {
    await Promise.all([storage, ...transports].map((opened) => opened.close()))
  }
  try {
    const { user, address } = (await sessionOf(settings.database ?? '')) ?? {}
    const principal = user === undefined ? {} : { principal: user }
    const { inbox, outbox } = storage
    const places: DeadLetterPlace[] = [
      storePlace({ store: inbox, name: 'inbox', ...principal }),
      storePlace({ store: outbox, name: 'outbox', ...principal }),
    ]
    const withoutUser: string[] = []
    for (const broker of await openBrokers(settings, terminal)) {
      const { transport } = broker
      transports.push(transport)
      const byUser = broker.user === undefined ? principal : { principal: broker.user }
      for (const source of settings.queue ?? []) {
        if (broker.user === undefined) withoutUser.push(`${broker.name}:${source}`)
        places.push(
          brokerPlace({
            transport,
            source,
            name: `${broker.name}:${source}`,
            inbox,
            ...(settings.keepsReturned === undefined ? {} : { keepsReturned: settings.keepsReturned }),
            ...byUser,
          }),
        )
      }
    }
    const { application = [] } = settings
    const credentials = application.length === 0 ? {} : { credentials: { application } }
    const redrive = createRedrive({
      places,
      audit: storage.redriveAudit,
      logger: {
        ...silentLogger,
        warn: (line) => {
          terminal.err(plain(line))
        },
      },
      ...credentials,
    })
    const hasBegun = async (redriveId: string): Promise<boolean> => {
      for await (const _ of storage.redriveAudit.read({ redriveId })) return true
      return false
    }
    return { redrive, address, hasBegun, places, withoutUser, [Symbol.asyncDispose]: close }
  } catch (error) {
    await close()
    throw error
  }
}

/** The region in the host name of a public, FIPS or VPC endpoint, or else that of the environment. */
export function sqsRegionOf(hostname: string, env: Terminal['env']): string {
  const named =
    /(?:^|\.)sqs(?:-fips)?\.([a-z]+(?:-[a-z]+)+-\d+)\./u.exec(hostname) ??
    /^sqs\.([a-z0-9-]+)\./u.exec(hostname)
  return [named?.[1], env['AWS_REGION'], env['AWS_DEFAULT_REGION']].find(Boolean) ?? 'us-east-1'
}

interface OpenBroker {
  readonly name: string
  readonly transport: Transport
  readonly user?: string | undefined
}

async function openBrokers(
  { amqp, kafka, sqs, servicebus, queue = [], maxMessageBytes }: Settings,
  { env }: Terminal,
): Promise<readonly OpenBroker[]> {
  const named = [amqp, kafka, sqs, servicebus].filter((one) => one !== undefined)
  if (named.length > 0 && queue.length === 0) {
    throw new UsageError('expected the queue of dead letters with a broker, found none: pass --queue NAME')
  }
  if (named.length === 0 && queue.length > 0) {
    throw new UsageError(
      'expected a broker for --queue, found none: pass --amqp, --kafka, --sqs or --servicebus',
    )
  }
  const logger = silentLogger
  // Not passed to SQS, whose transport reads the size limit from the queue.
  const size = maxMessageBytes === undefined ? {} : { maxMessageBytes }
  const brokers: OpenBroker[] = []
  if (amqp !== undefined) {
    const { amqpTransport } = await import('@litebus/transport-amqp').catch(notInstalled('amqplib'))
    // The RabbitMQ client logs in as `guest` if the URL has no user.
    const user = userOf(amqp) ?? 'guest'
    brokers.push({ name: 'amqp', transport: amqpTransport({ url: amqp, logger, ...size }), user })
  }
  if (kafka !== undefined) {
    const address = readKafkaAddress(kafka)
    const { kafkaTransport } = await import('@litebus/transport-kafka')
    // A dedicated consumer group; reading commits no offsets.
    const groupId = (topic: string): string => `litebus-redrive-${topic}`
    const transport = kafkaTransport({ ...address, groupId, logger, ...size })
    // Without SASL all clients share one anonymous principal, so ACLs cannot distinguish this one from the application.
    brokers.push({ name: 'kafka', transport, user: address.clientOptions.sasl?.username })
  }
  if (sqs !== undefined) {
    const { sqsTransport } = await loadSqs()
    if (!URL.canParse(sqs)) {
      throw new UsageError('expected --sqs to be https://sqs.REGION.amazonaws.com, found something else')
    }
    const { origin, hostname, username, password } = new URL(sqs)
    const region = sqsRegionOf(hostname, env)
    const credentials = {
      accessKeyId: decodeURIComponent(username),
      secretAccessKey: decodeURIComponent(password),
    }
    const clientOptions = { endpoint: origin, region, ...(username === '' ? {} : { credentials }) }
    brokers.push({
      name: 'sqs',
      transport: sqsTransport({ clientOptions, logger }),
      user: userOf(sqs),
    })
  }
  if (servicebus !== undefined) {
    const { azureServiceBusTransport } = await loadServiceBus()
    const user = /SharedAccessKeyName=([^;]+)/i.exec(servicebus)?.[1]
    brokers.push({
      name: 'servicebus',
      transport: azureServiceBusTransport({ connectionString: servicebus, logger, ...size }),
      user,
    })
  }
  return brokers
}
