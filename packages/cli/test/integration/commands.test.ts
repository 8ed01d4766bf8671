import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals'
import { createOwnedHome } from '../../../../integration-tests/support/services/owned-home.ts'
import { databaseKind } from '../../../../integration-tests/support/storages/tested-storages.ts'
import { openDatabase, type Database } from '../arrange.ts'
import { litebus } from '../run-litebus.ts'

let database: Database
const act = ['--approver', 'on-call', '--reason', 'the warehouse is open']

beforeAll(async () => {
  database = await openDatabase(databaseKind)
})

afterAll(async () => {
  await database[Symbol.asyncDispose]()
})

describe('litebus', () => {
  it('shows what waits and what is dead, as a table and as JSON', async () => {
    await database.park(2, 'WAREHOUSE_CLOSED')
    const { code, out, err } = await litebus([...database.options, 'status'])
    expect(code).toBe(0)
    expect(out).toMatch(/^\s+waiting\s+running.*dead letters/)
    expect(out).toMatch(/^inbox +0 +0 +0 +2 /m)
    expect(err).toContain('litebus dead-letters groups')
    const { out: json } = await litebus([...database.options, '--json', 'status'])
    expect(JSON.parse(json)).toMatchObject({
      axes: [
        { axis: 'inbox', parked: 2 },
        { axis: 'outbox', parked: 0 },
      ],
    })
  })

  it('groups dead letters with the text of an error, which does not steer the terminal', async () => {
    const { out } = await litebus([...database.options, 'dead-letters', 'groups'], { typed: '' })
    expect(out).toMatch(
      /oldest +newest[\s\S]*order-placed +UNKNOWN +WAREHOUSE_CLOSED +2 .*the warehouse is closed/,
    )
    const { out: list } = await litebus([...database.options, 'dead-letters', 'list'])
    expect(list.split('\n')).toHaveLength(3)
    expect(out + list).not.toContain('4111')
  })

  it('shows one letter, or says that there is none', async () => {
    const [id = ''] = await database.park(1, 'ONE')
    const { code, out } = await litebus([...database.options, 'dead-letters', 'show', id])
    expect([code, out]).toEqual([0, expect.stringMatching(/^messageId {6}\S+[\s\S]*code {11}ONE/m)])
    const missing = await litebus([...database.options, 'dead-letters', 'show', 'nothing'])
    expect([missing.code, missing.err]).toEqual([2, expect.stringContaining('see litebus dead-letters list')])
  })

  it('redrives after the count was typed, and writes down who and why', async () => {
    await using own = await openDatabase(databaseKind)
    const ids = await own.park(3, 'MENDED')
    const redrive = [
      ...own.options,
      'dead-letters',
      '--application',
      'billing',
      'redrive',
      '--all',
      ...act,
      '--watch',
      '0',
    ]
    const dry = await litebus([...redrive, '--dry-run'])
    expect([dry.code, dry.out]).toEqual([0, expect.stringMatching(/goes to[\s\S]*MENDED +3 /)])
    const wrong = await litebus(redrive, { typed: '2' })
    expect([wrong.code, wrong.err]).toEqual([2, expect.stringContaining('expected 3 to be typed')])
    expect((await own.storage.inbox.statusCounts()).parked).toBe(3)
    // Nobody handles what comes back: the first stage is the last one.
    const right = await litebus(redrive, { typed: '3' })
    expect([right.code, right.err]).toEqual([
      3,
      expect.stringMatching(/stopped: .*not handled[\s\S]*--resume /),
    ])
    expect((await own.storage.inbox.statusCounts()).parked).toBe(2)
    const records: unknown[] = []
    for await (const record of own.storage.redriveAudit.read({})) records.push(record)
    expect(records.at(-1)).toMatchObject({
      approver: 'on-call',
      reason: 'the warehouse is open',
      step: 'settled',
      place: 'inbox',
    })
    expect(ids).toContain((records.at(-1) as { messageId: string }).messageId)
  })

  it('moves all at once with --no-stages, although nothing tells what becomes of them', async () => {
    await using own = await openDatabase(databaseKind)
    await own.park(3, 'MENDED')
    const redrive = ['dead-letters', '--application', 'billing', 'redrive', '--all', ...act, '--confirm', '3']
    const { code } = await litebus([...own.options, ...redrive, '--watch', '0', '--no-stages'])
    expect([code, (await own.storage.inbox.statusCounts()).parked]).toEqual([0, 0])
  })

  it('resumes with the count that was confirmed first, but not with a smaller one than is left', async () => {
    await using own = await openDatabase(databaseKind)
    await own.park(3, 'MENDED')
    const redrive = [
      ...own.options,
      'dead-letters',
      '--application',
      'billing',
      'redrive',
      '--all',
      ...act,
      '--watch',
      '0',
    ]
    const { err } = await litebus([...redrive, '--confirm', '3'])
    const resume = [...redrive, '--no-stages', '--resume', /--resume (\S+)/.exec(err)?.[1] ?? '']
    expect((await litebus([...resume, '--confirm', '1'])).code).toBe(2)
    expect((await litebus([...resume, '--confirm', '3'])).code).toBe(0)
  })

  it('deletes by cause, for scripts with the count as an option', async () => {
    await using own = await openDatabase(databaseKind)
    await own.park(2, 'OLD')
    await own.park(1, 'NEW')
    const { out } = await litebus([...own.options, '--json', 'dead-letters', 'groups'])
    const { groups } = JSON.parse(out) as { readonly groups: readonly { groupId: string; count: number }[] }
    const group = groups.find(({ count }) => count === 2)?.groupId ?? ''
    const purge = [
      'dead-letters',
      '--application',
      'billing',
      'purge',
      '--all',
      ...act,
      '--cause',
      group,
      '--confirm',
      '2',
    ]
    expect(await litebus([...own.options, '--json', ...purge])).toMatchObject({
      code: 0,
      out: '{"purged":2}',
    })
    expect((await own.storage.inbox.statusCounts()).parked).toBe(1)
    expect((await own.storage.redriveAudit.countRedrives('inbox', [group])).get(group) ?? 0).toBe(0)
  })

  it.each([
    ['redrive', '--all', '--watch', '0', '--no-stages'],
    ['purge', '--all'],
  ])('does not take a %s for done while letters lie behind its limit', async (...command) => {
    await using own = await openDatabase(databaseKind)
    await own.park(4, 'MENDED')
    const args = [...own.options, 'dead-letters', '--application', 'billing', ...command, ...act]
    const limited = [...args, '--limit', '2', '--confirm', '2']
    const dry = await litebus(['--json', ...limited, '--dry-run'])
    expect([dry.code, JSON.parse(dry.out)]).toMatchObject([0, { cutOff: ['inbox'] }])
    const { code, err } = await litebus(limited)
    expect([code, err]).toEqual([3, expect.stringContaining('repeat this command, or raise --limit')])
    expect((await litebus(limited)).code).toBe(0)
  })

  it('does not take a redrive for done whose letters were refused', async () => {
    await database.park(1, 'X')
    const args = [...database.options, '--json', 'dead-letters', 'redrive', '--all', '--target', 'elsewhere']
    const { code, err } = await litebus(args)
    expect([code, err]).toEqual([3, expect.stringContaining('it cannot go to elsewhere')])
    expect((await litebus([...args, '--dry-run'])).code).toBe(0)
  })

  it('makes the schema, or prints its SQL', async () => {
    await using own = await openDatabase(databaseKind, { isMigrated: false })
    const missing = await litebus([...own.options, 'status'])
    expect([missing.code, missing.err]).toEqual([1, expect.stringContaining('migrate first')])
    const { out: sql } = await litebus([...own.options, 'migrate', '--sql'])
    expect(sql).toMatch(/create table/iu)
    const offline = await litebus(['--schema', 'billing', 'migrate', '--sql'])
    expect([offline.code, offline.out]).toEqual([0, expect.stringContaining('create table "billing"')])
    expect(await litebus([...own.options, 'migrate'])).toMatchObject({
      code: 0,
      out: expect.stringContaining('from version 0') as unknown,
    })
    expect(await litebus([...own.options, 'migrate'])).toMatchObject({
      code: 0,
      out: expect.stringContaining('already') as unknown,
    })
  })
})

describe('litebus, used wrongly,', () => {
  it('refuses a redrive as the application, and prints what makes another role', async () => {
    await database.park(1, 'X')
    const user = new URL(database.url).username
    const args = ['dead-letters', '--application', user, 'redrive', '--all', ...act, '--confirm', '1']
    const { code, err } = await litebus([...database.options, ...args])
    expect([code, err]).toEqual([
      2,
      expect.stringMatching(
        /create (?:role|user) litebus_\w+[\s\S]*expected another user than the application/i,
      ),
    ])
  })

  it('reads settings from the environment and a file, where nothing is typed', async () => {
    const [, url = '', flag, place = ''] = database.options
    const [variable, setting] =
      flag === '--schema' ? ['LITEBUS_SCHEMA', 'schema'] : ['LITEBUS_TABLE_PREFIX', 'tablePrefix']
    const env = { LITEBUS_DATABASE_URL: url, [variable]: place }
    expect((await litebus(['status'], { env })).code).toBe(0)
    await using home = await createOwnedHome('litebus-config-')
    const file = join(home.path, 'litebus.json')
    await writeFile(file, JSON.stringify({ database: url, [setting]: place, keepsReturned: true }))
    expect((await litebus(['--config', file, 'status'])).code).toBe(0)
    await writeFile(file, JSON.stringify({ 'keeps-returned': true }))
    expect((await litebus(['--config', file, 'status'])).err).toContain('did you mean keepsReturned?')
  })
})
