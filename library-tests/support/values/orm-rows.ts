/* Loads the same orders with each supported ORM, and lists what programs read of them. */
import { EntitySchema as MikroSchema, MikroORM, QueryOrder, type Collection } from '@mikro-orm/postgresql'
import { PrismaPg } from '@prisma/adapter-pg'
import { drizzle } from 'drizzle-orm/node-postgres'
import { bigint, integer, pgTable, timestamp } from 'drizzle-orm/pg-core'
import knex from 'knex'
import { Kysely, PostgresDialect } from 'kysely'
import pg from 'pg'
import postgres from 'postgres'
import { DataTypes, Sequelize } from 'sequelize'
import { DataSource, EntitySchema } from 'typeorm'
import { PrismaClient } from '../../../integration-tests/support/libraries/prisma-client.ts'
import { member, readsOf, refused, type Read, type ReadCase } from './reads.ts'

export const passwordHash = 'hunter2'

export const tables = `
create table customers (id integer primary key, name text, hash text);
create table orders (id integer primary key, cents bigint, price numeric, due timestamptz, customer_id integer);
insert into customers values (5, 'Ada', '${passwordHash}');
insert into orders values (1, 500, 1.5, '2027-01-02', 5), (2, 700, 2.5, null, null);`

interface Row {
  readonly id: number
  readonly cents: unknown
  readonly due: Date | null
}

class Customer {
  declare id: number
  declare name: string
  declare hash: string
  declare orders: Collection<Order>
}

class Order implements Row {
  declare id: number
  declare cents: unknown
  declare due: Date | null
  declare customer: Customer | null
  isOverdue(): boolean {
    return this.due !== null
  }
}

/** MikroORM changes the prototypes of its entities, so TypeORM needs a class of its own. */
class TypeOrmOrder {
  declare id: number
  declare cents: unknown
  declare due: Date | null
  declare customer: Customer | null
  isOverdue(): boolean {
    return this.due !== null
  }
}

const select = 'select * from orders order by id'

const ofRows: Read<readonly Row[]>[] = [
  ['their columns', (rows) => rows.map(({ id, cents, due }) => [id, cents, due])],
  ['a member that they lack', (rows) => rows.map((row) => member(row, 'coupon'))],
]

/** `connect` returns the URL of the database. Each connection ends with `scope`. */
export function rowCases(connect: () => string, scope: AsyncDisposableStack): ReadCase[] {
  /** Opens a library when a test first needs it. */
  function lazily<T>(
    open: (url: string) => T | Promise<T>,
    close: (library: T) => Promise<unknown>,
  ): () => Promise<{ library: T }> {
    let opened: Promise<{ library: T }> | undefined
    const start = async () => {
      const library = await open(connect())
      scope.defer(async () => {
        await close(library)
      })
      return { library }
    }
    return () => (opened ??= start())
  }
  const loaded =
    <T, R>(opened: () => Promise<{ library: T }>, load: (library: T) => PromiseLike<R>) =>
    async (): Promise<R> =>
      load((await opened()).library)

  const pool = lazily(
    (connectionString) => new pg.Pool({ connectionString }),
    (one) => one.end(),
  )
  const sql = lazily(
    (url) => postgres(url),
    (one) => one.end(),
  )
  const builder = lazily(
    (connection) => knex({ client: 'pg', connection }),
    (one) => one.destroy(),
  )
  const prisma = lazily(
    (connectionString) => new PrismaClient({ adapter: new PrismaPg({ connectionString }) }),
    (one) => one.$disconnect(),
  )
  const sequelize = lazily(openSequelize, (one) => one.close())
  const typeOrm = lazily(openTypeOrm, (one) => one.destroy())
  const mikro = lazily(openMikroOrm, (one) => one.close())
  const orders = pgTable('orders', {
    id: integer(),
    cents: bigint({ mode: 'bigint' }),
    due: timestamp({ withTimezone: true }),
  })
  const kysely = (one: pg.Pool) =>
    new Kysely<{ orders: Row }>({ dialect: new PostgresDialect({ pool: one }) })
  const ofCustomer: Read<Order[]>[] = [
    ['a loaded relation', (rows) => rows.map(({ customer }) => customer?.name)],
    ['a member that a relation lacks', ([order]) => member(order?.customer ?? {}, 'email')],
    ['their JSON', (rows) => JSON.stringify(rows)],
  ]
  const hiddenColumn: Read<Order[]> = [
    'a hidden column of a relation',
    ([order]) => order?.customer?.hash,
    refused,
  ]
  const method: Read<Order[]> = ['a method', ([order]) => order?.isOverdue(), refused]

  return [
    ...readsOf(
      'pg',
      loaded(pool, (one) => one.query<Row>(select)),
      [
        ['its rows and count', ({ rows, rowCount }) => [rows, rowCount]],
        ['a member that it lacks', (result) => member(result, 'count')],
      ],
    ),
    ...readsOf(
      'postgres.js',
      loaded(sql, (one) => one.unsafe<Row[]>(select)),
      [...ofRows, ['their count', ({ count }) => count]],
    ),
    ...readsOf(
      'Drizzle',
      loaded(pool, (one) => drizzle(one).select().from(orders) as PromiseLike<Row[]>),
      ofRows,
    ),
    ...readsOf(
      'Kysely',
      loaded(pool, (one) => kysely(one).selectFrom('orders').selectAll().execute()),
      ofRows,
    ),
    ...readsOf(
      'an update of Kysely',
      loaded(pool, (one) =>
        kysely(one).updateTable('orders').set({ id: 9 }).where('id', '=', 9).executeTakeFirstOrThrow(),
      ),
      [['its count', ({ numUpdatedRows }) => numUpdatedRows]],
    ),
    ...readsOf(
      'Knex',
      loaded(builder, (one) => one<Row>('orders').select()),
      ofRows,
    ),
    ...readsOf(
      'Prisma',
      loaded(prisma, (one) => one.$queryRawUnsafe<Row[]>(select)),
      [...ofRows, ['a decimal', (rows) => rows.map((row) => Number(member(row, 'price')))]],
    ),
    ...readsOf(
      'TypeORM',
      loaded(typeOrm, (one) =>
        one.getRepository(TypeOrmOrder).find({ relations: { customer: true }, order: { id: 'ASC' } }),
      ),
      [...ofRows, ...ofCustomer, method],
    ),
    ...readsOf(
      'Sequelize',
      loaded(
        sequelize,
        (one) =>
          one.model('order').findAll({ include: 'customer', order: ['id'] }) as Promise<never[]> as Promise<
            Order[]
          >,
      ),
      [
        ...ofRows,
        ...ofCustomer,
        ['a method of a relation', ([order]) => member(order?.customer ?? {}, 'save'), refused],
      ],
    ),
    ...readsOf(
      'MikroORM',
      loaded(mikro, ({ em }) => em.fork().findAll(Order, { orderBy: { id: QueryOrder.ASC } })),
      [
        ...ofRows,
        ['a relation that is null', ([, order]) => order?.customer],
        ['a relation that is not loaded', ([order]) => order?.customer?.id, refused],
        method,
      ],
    ),
    ...readsOf(
      'MikroORM with relations',
      loaded(
        mikro,
        ({ em }) =>
          em.fork().findAll(Order, { populate: ['customer'], orderBy: { id: QueryOrder.ASC } }) as Promise<
            Order[]
          >,
      ),
      [...ofCustomer, hiddenColumn],
    ),
    ...readsOf(
      'MikroORM with a collection',
      loaded(mikro, ({ em }) => em.fork().findOneOrFail(Customer, 5, { populate: ['orders'] })),
      [
        ['its items', (customer) => [customer.orders.length, customer.orders.map(({ due }) => due)]],
        ['a method of the collection', (customer) => customer.orders.getItems().length, refused],
        ['the relation of an item', (customer) => customer.orders[0]?.customer?.id, refused],
      ],
    ),
  ]
}

function openSequelize(url: string): Sequelize {
  const sequelize = new Sequelize(url, { logging: false, define: { timestamps: false, underscored: true } })
  const order = sequelize.define('order', { cents: DataTypes.BIGINT, due: DataTypes.DATE })
  order.belongsTo(sequelize.define('customer', { name: DataTypes.TEXT }), { as: 'customer' })
  return sequelize
}

function openTypeOrm(url: string): Promise<DataSource> {
  const id = { type: 'integer', primary: true } as const

  const entities = [
    new EntitySchema<Customer>({
      name: 'Customer',
      tableName: 'customers',
      columns: { id, name: { type: 'text' } },
    }),
    new EntitySchema<Order>({
      name: 'TypeOrmOrder',
      target: TypeOrmOrder,
      tableName: 'orders',
      columns: { id, cents: { type: 'bigint' }, due: { type: 'timestamptz' } },
      relations: {
        customer: { type: 'many-to-one', target: 'Customer', joinColumn: { name: 'customer_id' } },
      },
    }),
  ]

  return new DataSource({ type: 'postgres', url, driver: pg, entities }).initialize()
}

function openMikroOrm(clientUrl: string) {
  const id = { type: 'number', primary: true } as const
  const entities = [
    new MikroSchema({
      class: Customer,
      tableName: 'customers',
      properties: {
        id,
        name: { type: 'string' },
        hash: { type: 'string', hidden: true },
        orders: { kind: '1:m', entity: () => Order, mappedBy: 'customer' },
      },
    }),
    new MikroSchema({
      class: Order,
      tableName: 'orders',
      properties: {
        id,
        cents: { type: 'bigint' },
        due: { type: 'Date', nullable: true },
        customer: { kind: 'm:1', entity: () => Customer, nullable: true },
      },
    }),
  ]
  return MikroORM.init({ clientUrl, entities })
}
