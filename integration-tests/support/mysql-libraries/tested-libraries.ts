import { drizzle } from './drizzle.ts'
import { knex } from './knex.ts'
import { kysely, kyselyByHand } from './kysely.ts'
import { mikroOrm } from './mikro-orm.ts'
import { mysql2 } from './mysql2.ts'
import { prisma } from './prisma.ts'
import { sequelize } from './sequelize.ts'
import { typeOrm } from './typeorm.ts'

/** One for each entry point. */
export const libraries = [mysql2, drizzle, kysely, knex, typeOrm, sequelize, mikroOrm, prisma]

/** Those, and the other ways in which they begin a transaction. */
export const transactionStyles = [...libraries, kyselyByHand]
