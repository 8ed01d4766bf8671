import { expect, it } from '@jest/globals'
import { storageKind } from '../../../../integration-tests/support/storages/tested-storages.ts'
import { openConsole, startService } from '../arrange.ts'

const form = '?page=limits&group=default'
const empty = { concurrency: '', globalConcurrency: '', max: '', seconds: '1', burst: '', reason: 'quota' }

it('changes, shows, audits and resets the limits of a group', async () => {
  await using service = await startService(storageKind)
  const { post, text, html } = openConsole({ storage: service.storage })
  const fields = {
    ...empty,
    concurrency: '3',
    globalConcurrency: 'none',
    max: '100',
    seconds: '60',
    burst: '5',
  }
  expect((await post(form, fields)).status).toBe(303)
  const override = '3 per instance, no global limit, 100 per 60 s, bursts of 5'
  expect(await text('?page=groups')).toMatch(
    new RegExp(`Override ${override} on-call.*quota In the code 8 per instance`, 'u'),
  )
  expect(
    [...(await html(form)).matchAll(/<input name="\w+" value="(\w+)"/gu)].map(([, value]) => value),
  ).toEqual(['3', 'none', '100', '60', '5'])

  await post(form, { ...empty, seconds: '60', concurrency: '4' })
  expect(await text('?page=groups')).toContain('Override 4 per instance on-call')
  await post('?page=reset-limits&group=default', { reason: 'over' })
  expect(await text('?page=groups')).not.toMatch(/Override|Reset limits/u)
  expect(await text('?page=audit')).toMatch(
    new RegExp(`reset limits .* over .* set limits .*${override} on-call quota`, 'u'),
  )
})

it.each([
  { concurrency: '0' },
  { concurrency: '1.5' },
  { concurrency: 'none' },
  { max: '5', seconds: '' },
  { max: '1.000', seconds: '1' },
  { max: '5', seconds: '3.600' },
  { seconds: '60' },
  { burst: '5' },
  { concurrency: '2', reason: ' ' },
])('refuses %j', async (fields) => {
  await using service = await startService(storageKind)
  const { post, text } = openConsole({ storage: service.storage })
  expect((await post(form, { ...empty, ...fields })).status).toBe(400)
  expect(await text('?page=audit')).toContain('Nobody has')
})
