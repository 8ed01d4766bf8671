import { afterEach, beforeEach, expect, it } from '@jest/globals'
import { uuidV7 } from '@litebus/core/internal'
import { Client } from 'pg'
import { eventually } from '../../../../integration-tests/support/services/index.ts'
import { openDatabase, type Database } from '../arrange.ts'
import { litebus, type Ran } from '../run-litebus.ts'

let database: Database
const reasons = ['--approver', 'ann', '--reason', 'fixed']
const act = ['--application', 'billing', ...reasons]
const changes = [
  ['redrive', '--all', '--watch', '0', '--no-stages'],
  ['purge', '--all'],
]
const request = { owner: 'w', limit: 9, leaseMs: 60_000, maxAttempts: 9 }
const failure = { category: 'UNKNOWN', code: 'X' } as const
const letters = (...args: readonly string[]): Promise<Ran> =>
  litebus([...database.options, 'dead-letters', ...args])

async function sql(text: string): Promise<readonly unknown[]> {
  const client = new Client({
    connectionString: database.url,
    options: `-c search_path=${String(database.options[3])}`,
  })
  await client.connect()
  return (await client.query<unknown[]>({ text, rowMode: 'array' }).finally(() => client.end())).rows.flat()
}

/** Runs a statement whenever dead letters leave the inbox. */
const afterEachBatch = (statement: string): Promise<unknown> =>
  sql(`do $do$ begin
    create function meanwhile() returns trigger language plpgsql set search_path from current
      as $$ begin ${statement}; return null; end $$;
    create trigger meanwhile after delete on inbox_dead for each row execute function meanwhile();
  end $do$`)

const parked = async () => (await database.storage.inbox.statusCounts()).parked

async function parkInOutbox(count: number): Promise<void> {
  const { outbox } = database.storage
  const message = { contractName: 'a', contractVersion: 1, body: Buffer.from('1') }
  await outbox.append(Array.from({ length: count }, () => ({ id: uuidV7(), ...message })))
  const { envelopes } = await outbox.lease(request)
  await outbox.settle(envelopes.map(({ lease }) => ({ kind: 'deadLettered', lease, ...failure })))
}

/** Gives each of the next redriven messages one outcome. */
async function handleInTurn(...kinds: readonly ('succeeded' | 'deadLettered')[]): Promise<void> {
  const { inbox } = database.storage
  for (const kind of kinds) {
    await eventually(
      async () => {
        const { envelopes } = await inbox.lease({ ...request, limit: 1 })
        expect(envelopes).toHaveLength(1)
        await inbox.settle(envelopes.map(({ lease }) => ({ kind, lease, ...failure })))
      },
      { expectation: 'a redriven message' },
    )
  }
}

beforeEach(async () => {
  database = await openDatabase()
})

afterEach(async () => {
  await database[Symbol.asyncDispose]()
})

it('counts and selects a cause that lies beyond the limit', async () => {
  await database.park(3, 'OLD')
  const [messageId] = await database.park(2, 'NEW')
  const overview = JSON.parse((await letters('groups', '--json', '--limit', '1')).out) as {
    readonly groups: readonly { readonly groupId: string }[]
  }
  expect(overview).toMatchObject({ groups: [{ count: 3 }, { count: 2 }], cutOff: [] })
  const { out, err } = await letters(
    'list',
    '--json',
    '--limit',
    '1',
    '--cause',
    overview.groups[1]?.groupId ?? '',
  )
  expect([JSON.parse(out), err]).toMatchObject([[{ messageId }], expect.stringContaining('the first 1')])
})

it('shows a blocked key, a pause, earlier failures, and headers only on request', async () => {
  const { inbox, control } = database.storage
  const id = uuidV7()
  await inbox.append([
    {
      id,
      contractName: 'a',
      contractVersion: 1,
      body: Buffer.from('{}'),
      orderingKey: 'k',
      headers: { user: 'ann\u001b[2J' },
    },
  ])
  for (const kind of ['retry', 'deadLettered'] as const) {
    const { envelopes } = await inbox.lease(request)
    await inbox.settle(envelopes.map(({ lease }) => ({ kind, lease, delayMs: 0, ...failure, text: kind })))
  }
  const { out } = await letters('show', id)
  expect(out).toMatch(/^attempt 1 .* retry\nattempt 2 .* deadLettered$/m)
  expect(out).not.toContain('ann')
  expect((await letters('show', id, '--headers')).out).toMatch(/^header +user: ann$/m)
  await control.record({ state: 'paused', group: 'mail', actor: 'ann', reason: 'outage' })
  const status = await litebus([...database.options, 'status'])
  expect(status.out).toMatch(/Handler group mail was paused by ann at .*: outage/)
  expect(status.err).toContain('litebus blocked-keys')
})

it("takes the application's user from its running instances", async () => {
  await database.park(1, 'X')
  const purge = ['purge', '--all', ...reasons, '--confirm', '1']
  expect((await letters(...purge)).err).toContain('no running instance reports it')
  await database.storage.instances.announce({ id: uuidV7(), sources: [], handles: [], sends: [] }, 60_000)
  expect((await letters(...purge)).err).toContain('expected another user than the application')
  await sql("update instance set role_name = 'billing'")
  expect(await letters(...purge)).toMatchObject({ code: 0 })
})

it.each(changes)('repeats a %s up to the confirmed total', async (...command) => {
  await database.park(10, 'X')
  const upTo = async (total: string, confirmed: string): Promise<readonly number[]> => {
    const { code } = await letters(
      ...command,
      ...act,
      '--limit',
      '2',
      '--up-to',
      total,
      '--confirm',
      confirmed,
    )
    return [code, await parked()]
  }
  expect(await upTo('5', '2')).toEqual([2, 10])
  expect(await upTo('1', '1')).toEqual([2, 10])
  expect(await upTo('5', '5')).toEqual([3, 5])
  expect(await upTo('99', '99')).toEqual([0, 0])
})

it.each(changes)('reports what a %s has changed when a later round is refused', async (...command) => {
  await database.park(4, 'X')
  await database.storage.instances.announce({ id: uuidV7(), sources: [], handles: [], sends: [] }, 60_000)
  await sql("update instance set role_name = 'billing'")
  await afterEachBatch('delete from instance')
  const { code, err } = await letters(
    ...command,
    ...reasons,
    '--limit',
    '2',
    '--up-to',
    '9',
    '--confirm',
    '9',
  )
  expect([code, err]).toEqual([3, expect.stringMatching(/Before this error, at least 2 dead letters were/)])
})

it.each(changes)('keeps the later rounds of a %s to the approved places', async (...command) => {
  const { inbox, outbox } = database.storage
  await database.park(6, 'X')
  await parkInOutbox(1)
  await sql("update outbox_dead set ended_at = '2000-01-01'")
  await afterEachBatch('update outbox_dead set ended_at = now()')
  const rounds = ['--limit', '2', '--up-to', '9', '--confirm', '9']
  const { code } = await letters(...command, ...act, '--from', '2001-01-01', ...rounds)
  expect([code, (await inbox.statusCounts()).parked, (await outbox.statusCounts()).parked]).toEqual([0, 0, 1])
})

it('reaches the total of --up-to across places', async () => {
  await database.park(6, 'X')
  await parkInOutbox(6)
  const { code, out } = await letters(
    'purge',
    ...act,
    '--all',
    '--json',
    '--limit',
    '3',
    '--up-to',
    '11',
    '--confirm',
    '11',
  )
  expect([code, JSON.parse(out)]).toEqual([3, { purged: 11 }])
})

it('starts no further round if no message of a round was handled', async () => {
  await database.park(3, 'X')
  const rounds = ['--limit', '1', '--up-to', '3', '--confirm', '3']
  const { code } = await letters('redrive', '--all', ...act, '--watch', '1', ...rounds)
  expect([code, await parked()]).toEqual([3, 2])
})

it.each([
  ['continues with a round of other causes', 'X', 0, 0],
  ['starts no round with more of that cause', 'SLOW', 3, 1],
])('if a cause has no outcome yet, %s', async (_, lastCause, code, left) => {
  await database.park(1, 'SLOW')
  await database.park(2, 'X')
  await database.park(1, lastCause)
  await sql(
    `create function delay() returns trigger language plpgsql as $$ begin new.due_at = now() + '1 h'; return new; end $$`,
  )
  await sql(
    `create trigger delay before insert on inbox_queue for each row when (new.failures -> -1 ->> 'k' = 'SLOW') execute function delay()`,
  )
  const rounds = ['--limit', '3', '--up-to', '4', '--confirm', '4']
  const redriving = letters('redrive', '--all', ...act, '--watch', '3', ...rounds)
  await handleInTurn(...Array.from({ length: 3 - left }, () => 'succeeded' as const))
  expect([(await redriving).code, await parked()]).toEqual([code, left])
})

it('applies --max-failures to all rounds together, and reaches past the messages that failed again', async () => {
  await database.park(6, 'X')
  const rounds = ['--limit', '2', '--up-to', '5', '--confirm', '5']
  const redriving = letters('redrive', '--all', ...act, '--max-failures', '1', ...rounds)
  await handleInTurn('deadLettered', 'succeeded', 'succeeded', 'succeeded', 'succeeded')
  const { code, err } = await redriving
  expect([code, await parked()]).toEqual([3, 2])
  expect(err).toContain('has more dead letters than were read')
})

it('stops a later round when the failures of all rounds exceed --max-failures', async () => {
  await database.park(9, 'X')
  const rounds = ['--limit', '3', '--up-to', '9', '--confirm', '9']
  const redriving = letters('redrive', '--all', ...act, '--json', '--max-failures', '1', ...rounds)
  await handleInTurn('deadLettered', 'succeeded', 'succeeded', 'deadLettered')
  expect(JSON.parse((await redriving).out)).toMatchObject({ groups: [{ moved: 4, failedAgain: 2 }] })
})

it('selects a failure category of a newer version as UNKNOWN', async () => {
  await database.park(2, 'X')
  await sql("update inbox_dead set category = 'NEWER' where seq = (select min(seq) from inbox_dead)")
  const { groups } = JSON.parse((await letters('groups', '--json')).out) as { groups: [{ groupId: string }] }
  expect(groups).toMatchObject([{ count: 2 }])
  expect(JSON.parse((await letters('list', '--json', '--cause', groups[0].groupId)).out)).toHaveLength(2)
})

it('audits which messages completed and which failed again', async () => {
  await database.park(2, 'X')
  const redriving = letters('redrive', '--all', ...act, '--confirm', '2')
  await handleInTurn('succeeded', 'deadLettered')
  await redriving
  expect(await sql("select outcome from redrive where step = 'settled' order by id")).toEqual([
    'COMPLETED',
    'FAILED_AGAIN',
  ])
})

it('completes the audit of a redrive that was killed in its last batch', async () => {
  await database.park(1, 'X')
  const redrive = ['redrive', '--all', ...act, '--confirm', '1', '--watch', '0']
  await letters(...redrive)
  const [id] = await sql("delete from redrive where step <> 'intended' returning redrive_id")
  await letters(...redrive, '--resume', String(id), '--dry-run')
  expect(await sql('select step from redrive')).toEqual(['intended'])
  expect(await letters(...redrive, '--resume', String(id))).toMatchObject({ code: 0 })
  expect(await sql("select outcome from redrive where step = 'settled'")).toEqual(['INFERRED'])
})

it('counts what a resumed redrive has already moved towards its confirmed total', async () => {
  await database.park(9, 'X')
  const redrive = (...args: readonly string[]) =>
    letters('redrive', '--all', ...act, '--watch', '0', '--no-stages', ...args)
  await redrive('--limit', '4', '--confirm', '4')
  const [id] = await sql('select redrive_id from redrive')
  const resume = async (...args: readonly string[]) => [
    (await redrive('--resume', String(id), ...args)).code,
    await parked(),
  ]
  expect(await resume('--confirm', '6')).toEqual([2, 5])
  expect(await resume('--up-to', '6', '--confirm', '6')).toEqual([3, 3])
  expect(await resume('--up-to', '6', '--confirm', '6')).toEqual([2, 3])
  expect(await resume('--confirm', '9')).toEqual([0, 0])
})

it('warns and starts a new redrive if --resume names a purge', async () => {
  await database.park(2, 'X')
  await letters('purge', '--all', ...act, '--limit', '1', '--confirm', '1')
  const [id] = await sql('select redrive_id from redrive')
  const result = await letters(
    'redrive',
    '--all',
    ...act,
    '--watch',
    '0',
    '--confirm',
    '1',
    '--resume',
    String(id),
  )
  expect([result.code, await parked()]).toEqual([0, 0])
  expect(result.err).toContain(`${String(id)} is the id of a purge`)
  expect(await sql('select distinct redrive_id from redrive')).toHaveLength(2)
})

it('warns if a resumed redrive moves the confirmed number again', async () => {
  await database.park(4, 'X')
  const redrive = [
    'redrive',
    '--all',
    ...act,
    '--watch',
    '0',
    '--no-stages',
    '--limit',
    '2',
    '--confirm',
    '2',
  ]
  await letters(...redrive)
  const [id] = await sql('select redrive_id from redrive')
  const { code, err } = await letters(...redrive, '--resume', String(id))
  expect([code, err]).toEqual([0, expect.stringContaining('in addition to the 2 already moved')])
})

it('starts no further round of a cause while one of its messages has no outcome', async () => {
  await database.park(4, 'X')
  const rounds = ['--limit', '2', '--up-to', '4', '--confirm', '4']
  const redriving = letters('redrive', '--all', ...act, '--watch', '3', ...rounds)
  await handleInTurn('succeeded')
  expect([(await redriving).code, await parked()]).toEqual([3, 2])
})

it('applies --before to later rounds', async () => {
  await database.park(3, 'X')
  await sql("update inbox_dead set ended_at = '2000-01-01'")
  await database.park(2, 'X')
  const rounds = ['--limit', '2', '--up-to', '9', '--confirm', '9']
  const { code } = await letters('purge', '--all', ...act, '--before', '2001-01-01', ...rounds)
  expect([code, await parked()]).toEqual([0, 2])
})
