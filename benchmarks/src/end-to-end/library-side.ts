/* pg-transactional-outbox, with a polling listener for the outbox and another for the inbox. */
import { randomUUID } from 'node:crypto'
import {
  DatabaseSetup,
  getDisabledLogger,
  initializeMessageStorage,
  initializePollingMessageListener,
  type DatabaseClient,
  type PollingListenerConfig,
} from 'pg-transactional-outbox'
import { openRabbitQueue, type Envelope } from './rabbit-queue.ts'
import type { OrderPlaced, Service, Setting, Side } from './side.ts'

interface Box extends Required<Service> {
  store(envelope: Envelope, client: DatabaseClient): Promise<void>
}

/** Its defaults, five messages and 500 ms, would make the latency a multiple of that of the other sides. */
const polling = { nextMessagesBatchSize: 32, nextMessagesPollingIntervalInMs: 50 }

export const librarySide: Side = {
  async startSender(setting) {
    const queue = await openRabbitQueue(setting)
    const outbox = await createBox('outbox', setting, (envelope) => queue.publish(envelope))
    return {
      poll: outbox.poll,
      publish: (event, transaction) => outbox.store({ messageId: randomUUID(), event }, transaction),
    }
  },
  async startReceiver(setting, bill) {
    const inbox = await createBox('inbox', setting, ({ event }, client) => bill([event], client))
    const queue = await openRabbitQueue(setting)
    await queue.consume((envelope) => inbox.store(envelope, setting.pool))
    return inbox
  },
}

async function createBox(
  kind: 'outbox' | 'inbox',
  { databaseUrl, pool }: Setting,
  handle: (envelope: Envelope, client: DatabaseClient) => Promise<void>,
): Promise<Box> {
  const [schema, nextMessagesName] = ['public', `next_${kind}_messages`]
  const setup = {
    outboxOrInbox: kind,
    database: 'postgres',
    listenerRole: 'postgres',
    schema,
    table: kind,
    nextMessagesName,
  }
  await pool.query(DatabaseSetup.dropAndCreateTable(setup))
  await pool.query(DatabaseSetup.createPollingFunction(setup))
  await pool.query(DatabaseSetup.setupPollingIndexes(setup))
  const isInbox = kind === 'inbox'
  const config: PollingListenerConfig = {
    outboxOrInbox: kind,
    dbListenerConfig: { connectionString: databaseUrl },
    settings: {
      ...polling,
      dbSchema: schema,
      dbTable: kind,
      nextMessagesFunctionName: nextMessagesName,
      // The library's defaults for each kind.
      enableMaxAttemptsProtection: isInbox,
      enablePoisonousMessageProtection: isInbox,
    },
  }
  const logger = getDisabledLogger()
  const storeMessage = initializeMessageStorage(config, logger)
  return {
    store({ messageId, event }, client) {
      const key = String(event.id)
      const kinds = { aggregateType: 'order', messageType: 'order-placed' }
      return storeMessage({ ...kinds, id: messageId, aggregateId: key, segment: key, payload: event }, client)
    },
    poll() {
      const [stop] = initializePollingMessageListener(
        config,
        {
          handle: ({ id, payload }, client) =>
            handle({ messageId: id, event: payload as OrderPlaced }, client),
        },
        logger,
      )
      return stop
    },
  }
}
