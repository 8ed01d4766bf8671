import type { PostgresTransaction } from '@litebus/storage-postgres'
import type pg from 'pg'

/** The event. Its note fills it up to the size of the case. */
export interface OrderPlaced {
  readonly id: number
  /** When its transaction began, in milliseconds of a clock that all processes share. */
  readonly at: number
  readonly note: string
}

/** What a service needs to start. */
export interface Setting {
  readonly databaseUrl: string
  readonly brokerUrl: string
  /** A name that no other case uses on the broker. */
  readonly stream: string
  /** The application's own connections. */
  readonly pool: pg.Pool
}

/** A service that has started. */
export interface Service {
  /** Starts frequent polling, and returns the function that stops it. A side polls only during its own turns. */
  readonly poll?: () => () => Promise<void>
}

interface Sender extends Service {
  /** Adds the event to the application's transaction. */
  publish(event: OrderPlaced, transaction: pg.PoolClient): Promise<unknown>
}

/** The handler. Its effect has to be committed once for each event. */
type Bill = (events: readonly OrderPlaced[], transaction: PostgresTransaction) => Promise<void>

/** One way to pass events between two services. The receiver starts first. */
export interface Side {
  startSender(setting: Setting): Promise<Sender>
  startReceiver(setting: Setting, bill: Bill): Promise<Service>
}
