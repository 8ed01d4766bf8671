import { createBus } from '@litebus/bus'
import { defineBatchHandler, defineContract, defineTransactionalHandler, type Transport } from '@litebus/core'
import { postgresStorage, type PostgresTransaction } from '@litebus/storage-postgres'
import type { BusVariant } from './cases.ts'
import type { OrderPlaced, Setting, Side } from './side.ts'

/** Both processes need the same keys. */
const encryption = {
  keys: { data: Buffer.alloc(32, 'data'), identity: Buffer.alloc(32, 'identity') },
  currentKey: 'data',
  identityKey: 'identity',
}

/** Two buses with default options, apart from the variant. */
export function liteBusSide({
  broker,
  keys = Infinity,
  maxPerCommit,
  isBatch,
  isEncrypted,
}: BusVariant): Side {
  const contractOf = ({ stream }: Setting) =>
    defineContract<OrderPlaced>({ name: 'order-placed', version: 1, stream })
  const partsOf = async (role: string, setting: Setting) => ({
    service: `${setting.stream}-${role}`,
    storage: postgresStorage({ connection: setting.databaseUrl }),
    transport: await transportOf(broker, setting),
    ...(isEncrypted && { encryption }),
  })
  return {
    async startSender(setting) {
      const contract = contractOf(setting)
      const bus = createBus({ ...(await partsOf('shop', setting)), publishes: [contract] })
      await bus.start()
      return {
        publish: (event, transaction) =>
          bus.publish(contract, event, { transaction, orderingKey: String(event.id % keys) }),
      }
    },
    async startReceiver(setting, bill) {
      const contract = contractOf(setting)
      const handler = isBatch
        ? defineBatchHandler<OrderPlaced, PostgresTransaction>({
            contract,
            handle: (items, { transaction }) =>
              bill(
                items.map(({ message }) => message),
                transaction,
              ),
          })
        : defineTransactionalHandler<OrderPlaced, PostgresTransaction>({
            contract,
            ...(maxPerCommit !== undefined && { maxPerCommit }),
            handle: (event, { transaction }) => bill([event], transaction),
          })
      await createBus({ ...(await partsOf('billing', setting)), handlers: [handler] }).start()
      return {}
    },
  }
}

async function transportOf(
  broker: BusVariant['broker'],
  { brokerUrl, databaseUrl }: Setting,
): Promise<Transport> {
  switch (broker) {
    case 'rabbitmq':
      return (await import('@litebus/transport-amqp')).amqpTransport({ url: brokerUrl })
    case 'kafka':
      return (await import('@litebus/transport-kafka')).kafkaTransport({ brokers: [new URL(brokerUrl).host] })
    case 'postgres':
      return (await import('@litebus/transport-postgres')).postgresTransport({ connection: databaseUrl })
  }
}
