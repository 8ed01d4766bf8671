import { expect, jest, test } from '@jest/globals'
import { postgresStorage } from '@litebus/storage-postgres'
import pg from 'pg'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { databaseClock } from '../../../support/services/postgres/database-clock.ts'

const dayMs = 86_400_000
const daysAhead = (ms: number): number => Math.round(Math.abs(ms - Date.now()) / dayMs)

async function connect(url: string) {
  const client = new pg.Client({ connectionString: url })
  await client.connect()
  return {
    run: (text: string) => client.query(text),
    numbers: async (text: string) => (await client.query({ text, rowMode: 'array' })).rows.flat().map(Number),
    [Symbol.asyncDispose]: () => client.end(),
  }
}

await describeWithServices('the clock of a database', ['postgres'], ({ postgres }) => {
  test('moves every time function, earlier defaults and functions with a search path, in that database only', async () => {
    await using database = await postgres.createDatabase()
    await using other = await postgres.createDatabase()
    await using here = await connect(database.url)
    await using there = await connect(other.url)
    await here.run(`create table stamped (a timestamptz default now(), b timestamptz default clock_timestamp());
      create function pinned() returns timestamptz language plpgsql set search_path = pg_catalog as 'begin return now(); end';
      select pinned()`)
    await using clock = await databaseClock(database.url)

    await clock.advance(3 * dayMs)

    const times = await here.numbers(`insert into stamped default values
      returning a, b, pinned(), now(), clock_timestamp(), statement_timestamp(), transaction_timestamp()`)
    expect(times.map(daysAhead)).toEqual([3, 3, 3, 3, 3, 3, 3])
    expect(daysAhead(clock.now())).toBe(3)
    expect((await there.numbers('select now()')).map(daysAhead)).toEqual([0])
  })

  test('leaves a migrated schema valid, and fires the timers that a step makes due', async () => {
    await using database = await postgres.migratedDatabase('litebus')
    await using clock = await databaseClock(database.url)
    const [due, later] = [jest.fn(), jest.fn()]
    clock.schedule(dayMs, due)
    clock.schedule(3 * dayMs, later)

    await clock.advance(2 * dayMs)

    expect(due).toHaveBeenCalledTimes(1)
    expect(later).not.toHaveBeenCalled()
    await using storage = postgresStorage({ connection: database.url, listen: false })
    expect(await storage.schema.validate()).toMatchObject({ faults: [] })
  })

  test('runs at a hundredth of real time while it is held', async () => {
    await using database = await postgres.createDatabase()
    await using clock = await databaseClock(database.url, { held: true })
    await using here = await connect(database.url)
    const read = () => here.numbers('select extract(epoch from now()), extract(epoch from current_timestamp)')
    const [heldFrom = NaN, realFrom = NaN] = await read()

    await clock.advance(7000)

    const [heldTo = NaN, realTo = NaN] = await read()
    expect(heldTo - heldFrom).toBeCloseTo(7 + (realTo - realFrom) / 100, 5)
  })
})
