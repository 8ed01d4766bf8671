import { silentLogger, type Logger, type Transport } from '@litebus/core'
import { definedOptions } from '@litebus/core/internal'
import type { PostgresTransport } from '@litebus/transport-postgres'
import { brokerFlags } from './broker-options.ts'
import { sessionOf } from './catalog.ts'
import { checkDatabaseUrl } from './database-url.ts'
import { readKafkaAddress } from './kafka-address.ts'
import { isPostgresTransport, loadTransport } from './load-transport.ts'
import { loadAzureIdentity, loadServiceBus, loadSqs, notInstalled } from './on-demand.ts'
import { userOf, type Settings } from './settings.ts'
import type { Terminal } from './terminal.ts'
import { withTransportLogin } from './transport-location.ts'
import { UsageError } from './usage-error.ts'

/** Opens the PostgreSQL transport, by default in the database of the storage. */
async function openPostgresTransport(
  { database, transportDatabase: connection = database, transportSchema: schema, maxMessageBytes }: Settings,
  logger: Logger = silentLogger,
): Promise<PostgresTransport> {
  const options = '--transport-database or --database'
  if (connection === undefined)
    throw new UsageError(`expected ${options} to be postgres://user@host/name, found neither`)
  await checkDatabaseUrl(options, connection)
  const { postgresTransport } = await import('@litebus/transport-postgres')
  return postgresTransport({
    connection,
    listen: false,
    // Shorter than the silence after which a queue counts as read.
    pollMs: 200,
    logger,
    ...definedOptions({ schema, maxMessageBytes }),
  })
}

/** Opens the PostgreSQL transport of the module, or else that of the configured database. */
export async function openPostgresQueues(settings: Settings, logger?: Logger): Promise<PostgresTransport> {
  const transport =
    (await loadTransport(settings)) ?? (await openPostgresTransport(withTransportLogin(settings), logger))
  if (isPostgresTransport(transport)) return transport
  await transport.close()
  throw new UsageError(
    `expected --transport to export a PostgreSQL transport, found one for ${transport.system}: manage its queues with the broker's tools`,
  )
}

/** The region in the host name of a public, FIPS or VPC endpoint, or else that of the environment. */
export function sqsRegionOf(hostname: string, env: Terminal['env']): string {
  const named =
    /(?:^|\.)sqs(?:-fips)?\.([a-z]+(?:-[a-z]+)+-\d+)\./u.exec(hostname) ??
    /^sqs\.([a-z0-9-]+)\./u.exec(hostname)
  return [named?.[1], env['AWS_REGION'], env['AWS_DEFAULT_REGION']].find(Boolean) ?? 'us-east-1'
}

/** The transport options for `--sqs`. The transport sends SNS requests to that endpoint only if it is not one of AWS. */
export function sqsOptionsOf(url: string, env: Terminal['env']): object {
  if (!URL.canParse(url)) {
    throw new UsageError('expected --sqs to be https://sqs.REGION.amazonaws.com, found something else')
  }
  const { origin, hostname, username, password } = new URL(url)
  const region = sqsRegionOf(hostname, env)
  const credentials = {
    accessKeyId: decodeURIComponent(username),
    secretAccessKey: decodeURIComponent(password),
  }
  const { AWS_ENDPOINT_URL_SNS: sns = '' } = env
  return {
    clientOptions: { endpoint: origin, region, ...(username === '' ? {} : { credentials }) },
    ...(sns === '' ? {} : { snsClientOptions: { endpoint: sns } }),
  }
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

/** Creates the transports with which the dead letters in `queue` are read. */
export async function openQueueBrokers(
  settings: Settings,
  terminal: Terminal,
): Promise<readonly OpenBroker[]> {
  const { transport, amqp, kafka, sqs, servicebus, queue = [] } = settings
  if (queue.length === 0) {
    if ((transport ?? amqp ?? kafka ?? sqs ?? servicebus) === undefined) return []
    throw new UsageError('expected the queue of dead letters with a broker, found none: pass --queue NAME')
  }
  const brokers = await openBrokers(settings, terminal)
  const [first] = brokers
  if (first === undefined)
    throw new UsageError(`expected a broker for --queue, found none: pass ${brokerFlags}`)
  if (transport !== undefined && first.name === 'kafka') await useRedriveGroups(first.transport, queue)
  return brokers
}

/** A dedicated consumer group; reading commits no offsets. */
const groupId = (topic: string): string => `litebus-redrive-${topic}`

/** Joining the application's group would take partitions from its instances. */
async function useRedriveGroups(transport: Transport, topics: readonly string[]): Promise<void> {
  if (transport.useGroup === undefined) {
    await transport.close()
    throw new UsageError(
      'expected a transport that can read in a separate consumer group, found one without useGroup: use @litebus/transport-kafka',
    )
  }
  for (const topic of topics) transport.useGroup(topic, groupId(topic))
}

/** The audit knows a place by its name, so a module's broker has the name that its own option gives it. */
const brokerNames: Readonly<Record<string, string>> = {
  rabbitmq: 'amqp',
  aws_sqs: 'sqs',
  postgresql: 'postgres',
}

/** Loads the transport of the module, or else creates those of the configured brokers. */
export async function openBrokers(
  settings: Settings,
  { env }: Terminal,
  logger: Logger = silentLogger,
): Promise<readonly OpenBroker[]> {
  const loaded = await loadTransport(settings)
  if (loaded !== undefined) return [{ name: brokerNames[loaded.system] ?? loaded.system, transport: loaded }]
  const { amqp, kafka, sqs, servicebus, transportDatabase, maxMessageBytes } = settings
  // The size limit is not passed to SQS, whose transport reads it from the queue.
  const shared = { logger, ...definedOptions({ maxMessageBytes }) }
  const brokers: OpenBroker[] = []
  if (amqp !== undefined) {
    const { amqpTransport } = await import('@litebus/transport-amqp').catch(notInstalled('amqplib'))
    // The RabbitMQ client logs in as `guest` if the URL has no user.
    const user = userOf(amqp) ?? 'guest'
    brokers.push({ name: 'amqp', transport: amqpTransport({ url: amqp, ...shared }), user })
  }
  if (kafka !== undefined) {
    const address = readKafkaAddress(kafka)
    const { kafkaTransport } = await import('@litebus/transport-kafka')
    const transport = kafkaTransport({ ...address, groupId, ...shared })
    // Without SASL all clients share one anonymous principal, so ACLs cannot distinguish this one from the application.
    brokers.push({ name: 'kafka', transport, user: address.clientOptions.sasl?.username })
  }
  if (sqs !== undefined) {
    const { sqsTransport } = await loadSqs()
    brokers.push({
      name: 'sqs',
      transport: sqsTransport({ ...sqsOptionsOf(sqs, env), logger }),
      user: userOf(sqs),
    })
  }
  if (servicebus !== undefined) {
    const { azureServiceBusTransport } = await loadServiceBus()
    const user = /SharedAccessKeyName=([^;]+)/i.exec(servicebus)?.[1]
    const address = await serviceBusAddressOf(servicebus, loadAzureIdentity)
    brokers.push({ name: 'servicebus', transport: azureServiceBusTransport({ ...address, ...shared }), user })
  }
  if (transportDatabase !== undefined) {
    const login = process.env['PGUSER'] === undefined ? withTransportLogin(settings) : settings
    const transport = await openPostgresTransport(login, logger)
    brokers.push({
      name: 'postgres',
      transport,
      user: (await sessionOf({ database: login.transportDatabase ?? transportDatabase }))?.user,
    })
  }
  return brokers
}
