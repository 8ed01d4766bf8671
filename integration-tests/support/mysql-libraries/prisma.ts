import { prismaStorage } from '@litebus/storage-mysql/prisma'
import { PrismaMariaDb } from '@prisma/adapter-mariadb'
import { getPrismaClient } from '@prisma/client/runtime/client'
import { prismaConfig } from '../libraries/prisma-client.ts'
import { library, type Work } from './tested-library.ts'

/** A client or its transaction, as far as tests use it. */
export interface PrismaClient {
  readonly order: {
    create(order: { readonly data: { readonly name: string } }): PromiseLike<{ readonly id: number }>
  }
  $transaction(work: Work<PrismaClient>, limits?: object): Promise<unknown>
  $executeRawUnsafe(sql: string): PromiseLike<number>
  $extends(extension: object): PrismaClient
  $disconnect(): Promise<void>
}

const config = prismaConfig('mysql')
const fields = [
  { name: 'id', kind: 'scalar', type: 'Int' },
  { name: 'name', kind: 'scalar', type: 'String' },
]

/** What `prisma generate` writes for one model. */
const Client = getPrismaClient({
  ...config,
  inlineSchema: `${config.inlineSchema}
    model Order {
      id   Int    @id @default(autoincrement())
      name String
      @@map("orders")
    }`,
  runtimeDataModel: { models: { Order: { fields, dbName: 'orders' } as never }, enums: {}, types: {} },
})

export function connectPrisma(
  url: string,
  size = 1,
): {
  readonly client: PrismaClient
  readonly adapter: PrismaMariaDb
} {
  const adapter = new PrismaMariaDb(
    `${url}?connectionLimit=${String(size)}&connectTimeout=30000&acquireTimeout=60000`,
  )
  return { client: new Client({ adapter }) as unknown as PrismaClient, adapter }
}

export const prisma = library<PrismaClient>(
  { name: 'Prisma', entry: 'prismaStorage', savepoints: 'callbacks' },
  (url, size) => {
    const { client, adapter } = connectPrisma(url, size)
    return {
      storage: (storage) => prismaStorage(storage, client, adapter),
      plain: client,
      transaction: (work) => client.$transaction(work, { maxWait: 60_000, timeout: 60_000 }),
      nested: (tx, work) => tx.$transaction(work),
      insert: async (tx, name) => (await tx.order.create({ data: { name } })).id,
      run: async (tx, sql) => await tx.$executeRawUnsafe(sql),
      close: () => client.$disconnect(),
    }
  },
)
