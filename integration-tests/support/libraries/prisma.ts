import { prismaStorage, type PrismaTransaction } from '@litebus/storage-postgres/prisma'
import { PrismaPg } from '@prisma/adapter-pg'
import { PrismaClient, type Client } from './prisma-client.ts'
import { library } from './tested-library.ts'

export const prisma = library<PrismaTransaction>((url, { max }) => {
  const db = new PrismaClient({ adapter: new PrismaPg({ connectionString: url, max }) })
  return Promise.resolve({
    storage: prismaStorage<PrismaTransaction>,
    plain: db,
    transaction: (work) => db.$transaction(work, { maxWait: 60_000, timeout: 60_000 }),
    nested: (transaction, work) => (transaction as unknown as Client).$transaction(work),
    insert: (transaction, id) =>
      Promise.resolve(
        transaction.$queryRawUnsafe('insert into orders (id) values ($1) returning id', id as never),
      ),
    close: () => db.$disconnect(),
  })
})
