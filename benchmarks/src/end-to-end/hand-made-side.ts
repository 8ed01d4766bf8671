/* What a team writes without a library. It neither loses nor repeats an effect, and does nothing else. */
import pg from 'pg'
import { inTransaction } from '../harness/in-transaction.ts'
import { openRabbitQueue, type Envelope, type RabbitQueue } from './rabbit-queue.ts'
import type { Setting, Side } from './side.ts'

const batchSize = 100

export const handMadeSide: Side = {
  async startSender(setting) {
    await setting.pool.query(
      `create table outbox (
        position bigint generated always as identity primary key,
        message_id uuid not null default gen_random_uuid(),
        event jsonb not null
      )`,
    )
    await startRelay(setting)
    return {
      publish: (event, transaction) =>
        transaction.query("insert into outbox (event) values ($1) returning pg_notify('relay', null)", [
          event,
        ]),
    }
  },
  async startReceiver(setting, bill) {
    await setting.pool.query(
      'create table received (message_id uuid primary key, received_at timestamptz not null default now())',
    )
    const queue = await openRabbitQueue(setting)
    await queue.consume(({ messageId, event }) =>
      inTransaction(setting.pool, async (transaction) => {
        const { rowCount } = await transaction.query(
          'insert into received (message_id) values ($1) on conflict (message_id) do nothing',
          [messageId],
        )
        if (rowCount === 1) await bill([event], transaction)
      }),
    )
    return {}
  },
}

/** Empties the outbox after each notification, one batch at a time. */
async function startRelay(setting: Setting): Promise<void> {
  const queue = await openRabbitQueue(setting)
  let [isDue, isRunning] = [false, false]
  const drain = async (): Promise<void> => {
    isRunning = true
    while (isDue) {
      isDue = false
      if ((await relayBatch(setting.pool, queue)) === batchSize) isDue = true
    }
    isRunning = false
  }
  const listener = new pg.Client(setting.databaseUrl)
  listener.on('notification', () => {
    isDue = true
    if (!isRunning) void drain()
  })
  await listener.connect()
  await listener.query('listen relay')
}

/** The deletion commits only after the broker has confirmed the batch. Returns its size. */
function relayBatch(pool: pg.Pool, queue: RabbitQueue): Promise<number> {
  return inTransaction(pool, async (transaction) => {
    const { rows } = await transaction.query<Envelope>(
      `delete from outbox
      where position = any (array(select position from outbox order by position limit $1 for update skip locked))
      returning message_id as "messageId", event`,
      [batchSize],
    )
    await Promise.all(rows.map((envelope) => queue.publish(envelope)))
    return rows.length
  })
}
