import { expect, it } from '@jest/globals'
import { uuidV7 } from '@litebus/core/internal'
import { databaseKind } from '../../../../integration-tests/support/storages/tested-storages.ts'
import { openDatabase } from '../arrange.ts'
import { litebus } from '../run-litebus.ts'

it('show lists steps and waits, without their values', async () => {
  await using database = await openDatabase(databaseKind)
  const { inbox } = database.storage
  const [parent, child] = [uuidV7(), uuidV7()]
  await inbox.append(
    [parent, child].map((id) => ({ id, contractName: 'job', contractVersion: 1, body: Buffer.from('1') })),
  )
  const { envelopes } = await inbox.lease({ owner: 'w', limit: 1, leaseMs: 60_000, maxAttempts: 9 })
  const common = { position: 1, startedAt: Date.UTC(2030, 0), value: 'secret' }
  for (const { lease } of envelopes) {
    await inbox.steps.save(lease, { ...common, name: 'charge', kind: 'step', endedAt: Date.UTC(2031, 0) })
    await inbox.steps.save(lease, {
      ...common,
      name: 'pages',
      kind: 'children',
      children: [uuidV7(), child],
    })
  }
  const { out } = await litebus([...database.options, 'show', parent])
  expect(out).toMatch(/^charge +2030.* 2031.* finished/mu)
  expect(out).toMatch(new RegExp(`^pages +2030.* waits for 1 of 2 child jobs +${child}`, 'mu'))
  expect((await litebus([...database.options, '--json', 'show', parent])).out).not.toContain('secret')
})

it('cancel lets a workflow clean up, unless --no-cleanup sets it aside', async () => {
  await using database = await openDatabase(databaseKind)
  const { inbox } = database.storage
  const id = uuidV7()
  await inbox.append([{ id, contractName: 'job', contractVersion: 1, body: Buffer.from('1') }])
  const { envelopes } = await inbox.lease({ owner: 'w', limit: 1, leaseMs: 60_000, maxAttempts: 9 })
  for (const { lease } of envelopes)
    await inbox.steps.workflows.lifetime.open(lease, { terms: { onCancel: 'throw' } })
  const cancel = (...flags: string[]) =>
    litebus([
      ...database.options,
      'cancel',
      id,
      '--approver',
      'on-call',
      '--reason',
      'test',
      '--confirm',
      '1',
      ...flags,
    ])
  expect((await cancel()).out).toContain('1 message cancelled. Workflows among them that now clean up: 1.')
  expect((await litebus([...database.options, 'show', id])).out).toContain('cancelled, and cleaning up')
  expect((await cancel('--no-cleanup')).out).not.toContain('clean up')
  expect((await inbox.get(id))?.state).toBe('parked')
})

it('the dry run of a refused cancellation promises no change', async () => {
  await using database = await openDatabase(databaseKind)
  const { inbox } = database.storage
  const id = uuidV7()
  await inbox.append([{ id, contractName: 'job', contractVersion: 1, body: Buffer.from('1') }])
  const { envelopes } = await inbox.lease({ owner: 'w', limit: 1, leaseMs: 60_000, maxAttempts: 9 })
  for (const { lease } of envelopes) await inbox.steps.workflows.lifetime.open(lease, { terms: {} })
  const { out, err } = await litebus([...database.options, 'cancel', id, '--dry-run'])
  expect(out).toBe('1 message selected. Nothing would be changed.')
  expect(err).toContain('It would be refused')
  expect(err).not.toContain('clean up')
})
