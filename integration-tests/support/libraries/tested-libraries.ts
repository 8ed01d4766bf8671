import { drizzleOnPg, drizzleOnPostgres } from './drizzle.ts'
import { knex } from './knex.ts'
import { kysely, kyselyByHand } from './kysely.ts'
import { mikroOrm } from './mikro-orm.ts'
import { postgresJs } from './postgres-js.ts'
import { prisma } from './prisma.ts'
import { sequelize } from './sequelize.ts'
import { typeorm } from './typeorm.ts'
import type { TestedLibrary } from './tested-library.ts'

/** Every library whose transactions the stores take. */
export const testedLibraries: readonly TestedLibrary[] = [
  { name: 'Drizzle on pg', open: drizzleOnPg },
  { name: 'Drizzle on postgres.js', open: drizzleOnPostgres },
  { name: 'Kysely', open: kysely },
  { name: 'Kysely by hand', open: kyselyByHand },
  { name: 'Knex', open: knex },
  { name: 'Prisma', open: prisma },
  { name: 'TypeORM', open: typeorm },
  { name: 'MikroORM', open: mikroOrm },
  { name: 'Sequelize', open: sequelize },
  { name: 'postgres.js', open: postgresJs },
]
