import postgres3 from 'postgres'
import fourth from 'postgres-4'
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
  { name: 'Drizzle on postgres.js', open: drizzleOnPostgres(postgres3) },
  { name: 'Kysely', open: kysely },
  { name: 'Kysely by hand', open: kyselyByHand },
  { name: 'Knex', open: knex },
  { name: 'Prisma', open: prisma },
  { name: 'TypeORM', open: typeorm(() => import('typeorm')) },
  { name: 'MikroORM', open: mikroOrm },
  { name: 'Sequelize', open: sequelize },
  { name: 'postgres.js', open: postgresJs(postgres3) },
]

const postgres4 = fourth as unknown as typeof postgres3

/** The newer major version of postgres.js. Its option `infer` restores the way in which version 3 sends parameters. */
export const onPostgresJs4: readonly TestedLibrary[] = [
  { name: 'postgres.js 4', open: postgresJs(postgres4) },
  { name: 'postgres.js 4 with infer', open: postgresJs(postgres4, { infer: true }) },
  { name: 'Drizzle on postgres.js 4', open: drizzleOnPostgres(postgres4) },
]
