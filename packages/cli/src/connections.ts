import { silentLogger, type Logger, type Transport } from '@litebus/core'
import type { OperationsStorage } from '@litebus/operations'
import { postgresStorage, type PostgresStorage } from '@litebus/storage-postgres'
import { postgresTransport, type PostgresTransport } from '@litebus/transport-postgres'
import type { Pool } from 'pg'
import { isDatabaseUrl, sessionOf } from './catalog.ts'
import { readKafkaAddress } from './kafka-address.ts'
import { loadAzureIdentity, loadServiceBus, loadSqs, notInstalled } from './on-demand.ts'
import { userOf, type Settings } from './settings.ts'
import type { Terminal } from './terminal.ts'
import { withTransportLogin } from './transport-location.ts'
import { UsageError } from './usage-error.ts'

/** One store, or all partitions as one. */
export interface OpenStorage extends OperationsStorage, AsyncDisposable {
  close(): Promise<void>
}

/** Opens the configured storage. That of a module is closed by its `Locator`. */
export function openStorage(settings: Settings): OpenStorage {
  if (settings.partitioned === undefined) return openDatabase(settings)
  const close = (): Promise<void> => Promise.resolve()
  return { ...settings.partitioned, close, [Symbol.asyncDispose]: close }
}

/** Opens the store of `database`, with its own connections or those of `pool`. */
export function openDatabase(
  { database, schema, tablePrefix }: Settings,
  logger: Logger = silentLogger,
  pool?: Pool,
): PostgresStorage {
  if (database === undefined) {
    throw new UsageError(
      'expected a database, found none: pass --database postgres://user@host/name, or set LITEBUS_DATABASE_URL; --database postgres:// uses PGHOST, PGUSER and the other PG variables',
    )
  }
  if (!isDatabaseUrl(database)) {
    throw new UsageError('expected --database to be postgres://user@host/name, found something else')
  }
  return postgresStorage({
    ...(pool === undefined ? { connection: database } : { pool }),
    listen: false,
    logger,
    ...(schema === undefined ? {} : { schema }),
    ...(tablePrefix === undefined ? {} : { tablePrefix }),
  })
}

/** Opens the PostgreSQL transport, by default in the database of the storage. */
export function openPostgresTransport(
  { database, transportDatabase: connection = database, transportSchema: schema, maxMessageBytes }: Settings,
  logger: Logger = silentLogger,
): PostgresTransport {
  if (connection === undefined || !isDatabaseUrl(connection)) {
    throw new UsageError(
      `expected --transport-database or --database to be postgres://user@host/name, found ${connection === undefined ? 'neither' : 'something else'}`,
    )
  }
  return postgresTransport({
    connection,
    listen: false,
    // Shorter than the silence after which a queue counts as read.
    pollMs: 200,
    logger,
    ...(schema === undefined ? {} : { schema }),
    ...(maxMessageBytes === undefined ? {} : { maxMessageBytes }),
  })
}

/** The region in the host name of a public, FIPS or VPC endpoint, or else that of the environment. */
export function sqsRegionOf(hostname: string, env: Terminal['env']): string {
  const named =
    /(?:^|\.)sqs(?:-fips)?\.([a-z]+(?:-[a-z]+)+-\d+)\./u.exec(hostname) ??
    /^sqs\.([a-z0-9-]+)\./u.exec(hostname)
  return [named?.[1], env['AWS_REGION'], env['AWS_DEFAULT_REGION']].find(Boolean) ?? 'us-east-1'
}

/** Reads a connection string, or the host of a namespace, which is used with the default Azure credential. */
export async function serviceBusAddressOf(
  text: string,
  loadIdentity: typeof loadAzureIdentity,
): Promise<object> {
  const host = /^(?:(?:sb|https):\/\/)?([a-z\d-]+(?:\.[a-z\d-]+)+)(?::443)?\/?$/iu.exec(text)?.[1]
  if (host === undefined) return { connectionString: text }
  const { DefaultAzureCredential } = await loadIdentity()
  return { namespace: { host, credential: new DefaultAzureCredential() } }
}

interface OpenBroker {
  readonly name: string
  readonly transport: Transport
  readonly user?: string | undefined
}

/** Creates the transports of the configured brokers. */
export async function openBrokers(settings: Settings, { env }: Terminal): Promise<readonly OpenBroker[]> {
  const { amqp, kafka, sqs, servicebus, transportDatabase, queue = [], maxMessageBytes } = settings
  const named = [amqp, kafka, sqs, servicebus].filter((one) => one !== undefined)
  if (named.length > 0 && queue.length === 0) {
    throw new UsageError('expected the queue of dead letters with a broker, found none: pass --queue NAME')
  }
  if (named.length === 0 && transportDatabase === undefined && queue.length > 0) {
    throw new UsageError(
      'expected a broker for --queue, found none: pass --amqp, --kafka, --sqs, --servicebus or --transport-database',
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
      transport: azureServiceBusTransport({
        ...(await serviceBusAddressOf(servicebus, loadAzureIdentity)),
        logger,
        ...size,
      }),
      user,
    })
  }
  if (transportDatabase !== undefined && queue.length > 0) {
    const login = process.env['PGUSER'] === undefined ? withTransportLogin(settings) : settings
    const transport = openPostgresTransport(login)
    brokers.push({
      name: 'postgres',
      transport,
      user: (await sessionOf(login.transportDatabase ?? transportDatabase))?.user,
    })
  }
  return brokers
}
