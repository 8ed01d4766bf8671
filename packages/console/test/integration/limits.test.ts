import { expect, it } from '@jest/globals'
import { storageKind } from '../../../../integration-tests/support/storages/tested-storages.ts'
import { openConsole, startService } from '../arrange.ts'

const form = '?page=limits&group=default'
const empty = { concurrency: '', globalConcurrency: '', max: '', seconds: '', burst: '' }
const planOf = (fields: object): string =>
  `${form}&${new URLSearchParams({ ...empty, ...fields }).toString()}`
const reason = 'quota'

it('plans, changes, shows, audits and resets the limits of a group', async () => {
  await using service = await startService(storageKind)
  const { post, text, html, action } = openConsole({ storage: service.storage })
  const plan = planOf({ concurrency: '3', globalConcurrency: 'none', max: '100', seconds: '60', burst: '5' })
  expect(await text(plan)).toMatch(
    /from 8 per instance to +3 per instance.*no global limit, unchanged.*from no rate limit to +100 per 60 s/u,
  )
  const result = await post(await action(plan), { reason })
  const override = '3 per instance, no global limit, 100 per 60 s, bursts of 5'
  expect(await text(String(result.headers.get('location')))).toMatch(
    new RegExp(`Done: 1 group.*Override ${override} on-call.*quota In the code 8 per instance`, 'u'),
  )
  expect(
    [...(await html(form)).matchAll(/<input name="\w+" value="(\w+)"/gu)].map(([, value]) => value),
  ).toEqual(['3', 'none', '100', '60', '5'])

  await post(await action(planOf({ seconds: '60', concurrency: '4' })), { reason })
  expect(await text('?page=groups')).toContain('Override 4 per instance on-call')
  await post(await action('?page=reset-limits&group=default'), { reason: 'over' })
  expect(await text('?page=groups')).not.toMatch(/Override|Reset limits/u)
  expect(await text('?page=audit')).toMatch(
    new RegExp(`reset limits .* over .* set limits .*${override} on-call quota`, 'u'),
  )
})

it.each([
  { concurrency: '0' },
  { concurrency: '1.5' },
  { concurrency: 'none' },
  { max: '5' },
  { max: '1.000', seconds: '1' },
  { max: '5', seconds: '3.600' },
  { seconds: '60' },
  { burst: '5' },
])('has no plan for %j, and refuses it without one', async (fields) => {
  await using service = await startService()
  const { post, text, html } = openConsole({ storage: service.storage })
  expect(await html(planOf(fields))).toMatch(/^(?!.*method="post").*class="notice bad">(?:Give|A period)/su)
  expect((await post(planOf(fields), { reason })).status).toBe(400)
  expect(await text('?page=audit')).toContain('Nobody has')
})
