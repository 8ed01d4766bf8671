import { ServiceBusAdministrationClient } from '@azure/service-bus'
import { Network } from 'testcontainers'
import { startContainer } from '../container-engine.ts'
import { startTcpProxy } from '../tcp-proxy.ts'
import type { EntityOptions } from './entity.ts'
import type { ServiceBusPlace } from './service-bus-place.ts'

const amqpPort = 5672
const administrationPort = 5300
const databaseName = 'database'
/** Of a database that lives as long as the test, and that only the emulator reaches. */
const databasePassword = 'Only-for-tests-1'

/** Starts the official emulator and the database that it needs, in containers. It has at most 50 entities. */
export async function startServiceBusEmulator(): Promise<ServiceBusPlace & AsyncDisposable> {
  await using starting = new AsyncDisposableStack()
  const network = starting.use(await new Network().start())
  const environment = { ACCEPT_EULA: 'Y', MSSQL_SA_PASSWORD: databasePassword }
  starting.use(
    await startContainer({
      image: 'mcr.microsoft.com/mssql/server:2022-CU27-ubuntu-22.04',
      port: 1433,
      place: { network, name: databaseName },
      environment,
      readyLog: /Recovery is complete/,
      readyTimes: 1,
    }),
  )
  const emulator = starting.use(
    await startContainer({
      image: 'mcr.microsoft.com/azure-messaging/servicebus-emulator:2.0.1',
      port: amqpPort,
      morePorts: [administrationPort],
      place: { network, name: 'emulator' },
      // The database is ready, so the emulator need not pause for it.
      environment: { ...environment, SQL_SERVER: databaseName, SQL_WAIT_INTERVAL: '0' },
      readyLog: /Emulator Service is Successfully Up/,
      readyTimes: 1,
    }),
  )
  const host = emulator.getHost()
  const proxy = starting.use(await startTcpProxy({ host, port: emulator.getMappedPort(amqpPort) }))
  const administration = new ServiceBusAdministrationClient(
    connectionStringOf(`${host}:${String(emulator.getMappedPort(administrationPort))}`),
  )
  const owned = starting.move()
  return {
    ...entitiesOf(administration),
    countsHeld: true,
    connectionString: () => connectionStringOf(`127.0.0.1:${String(proxy.port)}`),
    cutConnections() {
      proxy.cut()
    },
    [Symbol.asyncDispose]: () => owned.disposeAsync(),
  }
}

/** Name and key are those that every emulator has. */
function connectionStringOf(address: string): string {
  return `Endpoint=sb://${address};SharedAccessKeyName=RootManageSharedAccessKey;SharedAccessKey=SAS_KEY_VALUE;UseDevelopmentEmulator=true`
}

function entitiesOf(
  administration: ServiceBusAdministrationClient,
): Pick<ServiceBusPlace, 'createQueue' | 'createTopic' | 'remove' | 'counts' | 'endReceivers'> {
  /** Makes an entity again as it was. */
  const makers = new Map<string, () => Promise<void>>()
  const create = async (name: string, make: () => Promise<void>): Promise<void> => {
    makers.set(name, make)
    await make()
  }
  const remove = async (name: string): Promise<void> => {
    if (await administration.queueExists(name)) await administration.deleteQueue(name)
    else if (await administration.topicExists(name)) await administration.deleteTopic(name)
  }
  return {
    createQueue: (name, options) =>
      create(name, async () => {
        await administration.createQueue(name, propertiesOf(options))
      }),
    createTopic: (name, subscriptions) =>
      create(name, async () => {
        await administration.createTopic(name)
        for (const [subscription, options] of Object.entries(subscriptions))
          await administration.createSubscription(name, subscription, propertiesOf(options))
      }),
    remove,
    async counts(path) {
      const [name = '', subscription] = path.split(/\/Subscriptions\/|\/\$DeadLetterQueue$/)
      const isTopic = path.includes('/Subscriptions/')
      const { activeMessageCount, deadLetterMessageCount } = isTopic
        ? await administration.getSubscriptionRuntimeProperties(name, subscription ?? '')
        : await administration.getQueueRuntimeProperties(name)
      return { ready: path.endsWith('/$DeadLetterQueue') ? deadLetterMessageCount : activeMessageCount }
    },
    async endReceivers(path) {
      const [name = ''] = path.split('/')
      await remove(name)
      await makers.get(name)?.()
    },
  }
}

function propertiesOf({
  lockDurationMs = 30_000,
  maxDeliveryCount = 10,
  requiresSession = false,
}: EntityOptions = {}): {
  readonly lockDuration: string
  readonly maxDeliveryCount: number
  readonly requiresSession: boolean
} {
  return { lockDuration: `PT${String(lockDurationMs / 1000)}S`, maxDeliveryCount, requiresSession }
}
