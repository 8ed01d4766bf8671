/* Two ways to bring the values of running jobs to their readers. A value is the time at which it was written. */
import { createBus, type JobEvent } from '@litebus/bus'
import { defineHandler, defineJob, silentLogger } from '@litebus/core'
import { postgresStorage } from '@litebus/storage-postgres'
import pg from 'pg'

/** Running jobs, each with one reader on each of two instances. */
export interface OutputSide {
  /** Lets each job write one value. */
  write(): Promise<void>
}

export interface OutputLoad {
  readonly url: string
  readonly jobs: number
  readonly onRead: (writtenAt: number) => void
}

/** Two instances run half of the jobs each, and two others only watch. */
export async function openOutput(
  scope: AsyncDisposableStack,
  { url, jobs, onRead }: OutputLoad,
): Promise<OutputSide> {
  const contracts = ['first', 'second'].map((name) => defineJob<number, number>({ name, version: 1 }))
  const [started, ended] = [Promise.withResolvers<number>(), Promise.withResolvers<number>()]
  const writers: ((value: number) => void)[] = []
  const handlers = contracts.map((contract) =>
    defineHandler({
      contract,
      handle(_, { reportOutput }) {
        if (writers.push(reportOutput) === jobs) started.resolve(jobs)
        return ended.promise
      },
    }),
  )
  const common = () => ({ storage: scope.use(postgresStorage({ connection: url })), logger: silentLogger })
  const workers = contracts.map(({ name }) =>
    scope.use(createBus({ ...common(), handlers, worker: { concurrency: jobs / 2, contracts: [name] } })),
  )
  const readers = [1, 2].map(() => scope.use(createBus({ ...common(), sends: contracts })))
  scope.defer(() => {
    ended.resolve(0)
  })
  for (const bus of [...workers, ...readers]) await bus.start()
  const follow = async (events: AsyncIterable<JobEvent<number>>): Promise<void> => {
    for await (const event of events)
      if (event.type === 'output') for (const value of event.values) onRead(Number(value))
  }
  const sender = scope.use(createBus({ ...common(), sends: contracts }))
  for (const contract of contracts)
    for (let n = 0; n < jobs / 2; n += 1) {
      const { id } = await sender.send(contract, n)
      for (const bus of readers) void follow(bus.jobOf(contract, id).watch())
    }
  await sender.stop()
  await started.promise
  return {
    write() {
      for (const write of writers) write(performance.now())
      return Promise.resolve()
    },
  }
}

/** An insert for each value, and a query for each value and reader. It has no notifications and no empty reads. */
export async function openSingleInserts(
  scope: AsyncDisposableStack,
  { url, jobs, onRead }: OutputLoad,
): Promise<OutputSide> {
  const pool = scope.adopt(new pg.Pool({ connectionString: url, max: 10 }), (own) => own.end())
  // The server can stop before the connections of the ended pool have closed.
  pool.on('error', () => undefined)
  await pool.query(`create table job (id integer primary key, state text);
    create table output (id integer references job, position integer, value text, primary key (id, position));
    insert into job select n, 'running' from generate_series(0, ${String(jobs)}) n`)
  let position = 0
  const writeAndRead = async (id: number): Promise<void> => {
    await pool.query(
      'insert into output select $1, coalesce(max(position), 0) + 1, $2 from output where id = $1',
      [id, performance.now()],
    )
    for (let reader = 0; reader < 2; reader += 1) {
      const { rows } = await pool.query<{ value: string }>(
        'select state, value from job j left join output o on o.id = j.id and position = $2 where j.id = $1',
        [id, position],
      )
      onRead(Number(rows[0]?.value))
    }
  }
  return {
    async write() {
      position += 1
      await Promise.all(Array.from({ length: jobs }, (_, id) => writeAndRead(id)))
    },
  }
}
