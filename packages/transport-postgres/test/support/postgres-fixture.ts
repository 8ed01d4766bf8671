import { randomUUID } from 'node:crypto'
import type { Scope, TransportFixture, TransportProfile } from '@litebus/conformance'
import { silentLogger } from '@litebus/core'
import { headerText } from '@litebus/core/internal'
import pg from 'pg'
import { startTcpProxy } from '../../../../integration-tests/support/services/tcp-proxy.ts'
import { postgresTransport } from '../../src/index.ts'

const maxMessageBytes = 2 ** 21
const fullQueueSql = `create table full_queue (name text);
  create function disk_full() returns trigger language plpgsql as $$ begin
    if exists (select from public.full_queue where name = new.contract_name) then raise disk_full; end if;
    return new;
  end $$;
  create trigger disk_full before insert on "litebus-transport".transport_outbox_message for each row execute function disk_full()`

/** Every queue is ordered and has a dead-letter queue. */
export function postgresProfile(): TransportProfile {
  const queue = postgresTransport({ pool: new pg.Pool(), maxMessageBytes }).capabilitiesOf('any')
  return {
    kinds: { plain: queue, ordered: queue, deadLetter: queue },
    refusingDestination: true,
    topology: true,
    foreignPublisher: false,
    outlivesConnections: true,
  }
}

/** Migrates a database, and returns a function that opens fixtures on it. Each has its own queues and proxy. */
export async function preparePostgresFixtures(
  owner: Scope,
  url: string,
): Promise<(scope: Scope) => Promise<TransportFixture>> {
  const pool = new pg.Pool({ connectionString: url, max: 3 })
  owner.defer(() => pool.end())
  const admin = owner.use(postgresTransport({ pool }))
  await admin.schema.migrate()
  const { hostname: host, port } = new URL(url)
  let canBeFull: Promise<unknown> | undefined
  return async (scope) => {
    const proxy = scope.use(await startTcpProxy({ host, port: Number(port || 5432) }))
    const cut = (): Promise<void> => {
      proxy.cut()
      return Promise.resolve()
    }
    return {
      async createDestination(kind) {
        const name = `${kind}-${randomUUID()}`
        await admin.queues.create(name)
        return { destination: name, source: name, deadLetterSource: `${name}.dead` }
      },
      connect: () =>
        postgresTransport({
          connection: proxy.through(url),
          maxMessageBytes,
          pollMs: 200,
          // A lease whose response was cut off may have to expire, and the suite waits 15 seconds.
          leaseMs: 8000,
          logger: silentLogger,
        }),
      count: async (source) => (await admin.depthOf?.(source))?.ready ?? Number.NaN,
      // A queue and its dead-letter queue exist only together.
      async deleteSource(source) {
        await pool.query('delete from "litebus-transport".transport_subscription where group_name ^@ $1', [
          source.replace(/\.dead$/u, ''),
        ])
      },
      disrupt: {
        async refusePublishes({ source }) {
          await (canBeFull ??= pool.query(fullQueueSql))
          await pool.query('insert into full_queue values ($1)', [source])
          return () => pool.query('delete from full_queue where name = $1', [source])
        },
        cutConnections: cut,
        cancelConsumers: cut,
      },
      // Only LiteBus writes to these queues, but the shared tests need messages without its headers.
      async publishForeign({ destination }, { body, headers, messageId = '' }) {
        const texts = Object.entries(headers).map(([name, value]) => [name, headerText(value) ?? ''] as const)
        await admin.publisher.publish([{ destination, messageId, body, headers: Object.fromEntries(texts) }])
      },
    }
  }
}

/** The shared tests expect that only a source of the kind `deadLetter` declares a dead-letter queue. */
export function withPlainSources(fixture: TransportFixture): TransportFixture {
  return {
    ...fixture,
    connect() {
      const transport = fixture.connect()
      return {
        ...transport,
        capabilitiesOf: (name) => ({
          ...transport.capabilitiesOf(name),
          ...(!name.startsWith('deadLetter') && { nativeDeadLetter: false }),
        }),
      }
    },
  }
}
