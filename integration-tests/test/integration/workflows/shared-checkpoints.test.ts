import { randomUUID } from 'node:crypto'
import { describe, expect, it } from '@jest/globals'
import type { Lease, StepRecord } from '@litebus/core/adapter'
import { startTcpProxy } from '../../../support/services/tcp-proxy.ts'
import { testDatabase, type DatabaseKind } from '../../../support/storages/test-database.ts'
import { storageKinds } from '../../../support/storages/tested-storages.ts'

const finished: StepRecord = {
  name: 'it\'s "one" \\ {a,b}',
  kind: 'step',
  position: 1,
  startedAt: 1,
  endedAt: 2,
  value: '"NULL"',
}

/** Three leased jobs, behind a proxy that counts the round trips which lock them. */
async function leaseThree(kind: DatabaseKind) {
  const scope = new AsyncDisposableStack()
  const database = scope.use(await testDatabase(kind))
  const wire = { trips: 0 }
  const proxy = scope.use(
    await startTcpProxy({
      port: Number(new URL(database.url).port),
      tap: () => (bytes) => void (wire.trips += Number(/save_step|open_job|FOR UPDATE/u.test(String(bytes)))),
    }),
  )
  const { inbox } = scope.use(database.open({ connection: proxy.through(database.url) }))
  await inbox.append(
    [1, 2, 3].map(() => ({
      id: randomUUID(),
      contractName: 'job',
      contractVersion: 1,
      body: Buffer.from('{}'),
    })),
  )
  const { envelopes } = await inbox.lease({ owner: 'test', limit: 3, leaseMs: 60_000, maxAttempts: 5 })
  const leases = envelopes.map(({ lease }) => lease) as [Lease, Lease, Lease]
  const stored = () =>
    Promise.all(
      leases.map(async ({ id }) => (await inbox.steps.read(id)).map(({ name, value }) => ({ name, value }))),
    )
  return Object.assign(scope, { database, proxy, wire, inbox, steps: inbox.steps, leases, stored })
}

const saved = [{ name: finished.name, value: finished.value }]

describe.each(storageKinds.filter((kind) => kind !== 'memory'))('concurrent checkpoints on %s', (kind) => {
  it('share a transaction, and each gets its own answer', async () => {
    await using jobs = await leaseThree(kind)
    const { steps, inbox, wire, leases } = jobs
    const [first, second, third] = leases
    const tripsOf = async (work: () => Promise<unknown>) => {
      const before = wire.trips
      return [await work(), wire.trips - before]
    }
    await inbox.release([second])
    await steps.save(third, finished)
    const answers = () =>
      Promise.all([
        steps.save(first, finished),
        steps.save(second, finished),
        steps.workflows.lifetime.open(third),
      ])
    expect(await tripsOf(answers)).toEqual([
      [
        'applied',
        'leaseLost',
        expect.objectContaining({ steps: [expect.objectContaining(saved[0] as never)] }),
      ],
      1,
    ])
    expect(await jobs.stored()).toEqual([saved, [], saved])
  })

  it('do not wait for a job that is locked', async () => {
    await using jobs = await leaseThree(kind)
    const { steps, leases } = jobs
    const [locked, ...others] = leases
    let ofLocked: Promise<unknown> | undefined
    await steps.saveInTransaction(
      locked,
      async (transaction) => {
        await steps.save(locked, { ...finished, name: 'locks' }, transaction)
        ofLocked = steps.save(locked, { ...finished, position: 2 })
        expect(await Promise.all(others.map((lease) => steps.save(lease, finished)))).toEqual([
          'applied',
          'applied',
        ])
        return { ...finished, name: 'commits', position: 3 }
      },
      { group: 'default', signal: new AbortController().signal },
    )
    expect(await ofLocked).toBe('applied')
  })

  it('do not fail with a job whose step the database refuses', async () => {
    await using jobs = await leaseThree(kind)
    const { steps, database, leases } = jobs
    await database.query({
      postgres: `alter table ${database.table('inbox_step')} add check (name <> 'refused')`,
      mysql: `create trigger ${database.table('refuses')} before insert on ${database.table('step')} for each row
        if new.doc like '%refused%' then signal sqlstate '45000'; end if`,
    })
    // The tables of MySQL serve further tests.
    jobs.defer(async () => {
      await database.query({ postgres: 'select', mysql: `drop trigger ${database.table('refuses')}` })
    })
    const results = await Promise.allSettled(
      leases.map((lease, at) => steps.save(lease, at === 1 ? { ...finished, name: 'refused' } : finished)),
    )
    expect(results.map(({ status }) => status)).toEqual(['fulfilled', 'rejected', 'fulfilled'])
    expect(await jobs.stored()).toEqual([saved, [], saved])
  })
})

it('a shared statement of PostgreSQL waits for the disk if it saves a step, although an opening alone would not', async () => {
  await using jobs = await leaseThree('PostgreSQL')
  const { steps, database, leases } = jobs
  await database.query(`create table commits (durability text);
    create function note_commit() returns trigger language plpgsql as
      $$ begin insert into commits values (current_setting('synchronous_commit')); return null; end $$;
    create constraint trigger notes after insert on ${database.table('inbox_step')} initially deferred
      for each row execute function note_commit()`)
  const [first, second, third] = leases
  const { lifetime } = steps.workflows
  await Promise.all([lifetime.open(first), steps.save(second, finished), lifetime.open(third)])
  expect(await database.query('select * from commits')).toEqual([{ durability: 'on' }])
})
