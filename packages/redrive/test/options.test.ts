import { expect, it } from '@jest/globals'
import { brokerPlace, storePlace } from '../src/index.ts'
import { approval, bench, source } from './arrange.ts'

it.each([
  [{ contract: ['order-placed'] }, 'did you mean contracts?'],
  [{ tenants: undefined }, 'leave it out where everything is meant'],
  [{ tenants: 'acme' }, 'expected tenants to be a list'],
  [{ before: undefined }, 'expected before to be a valid Date'],
  [{ from: '2026-01-01' }, 'expected from to be a valid Date'],
])('refuses the filter %p, which would select unintended dead letters', async (filter, sentence) => {
  const tool = bench().redrive()
  for (const call of ['plan', 'groups', 'list'] as const)
    await expect(tool[call](filter as never)).rejects.toThrow(sentence)
})

it.each([
  [{ ratePerSeconds: 1 }, 'did you mean ratePerSecond?'],
  [{ dryRun: true }, 'expected no option dryRun'],
  [{ approval: approval({ scope: 'inbox-of-others' as never }) }, 'an approval whose scope is a list'],
  [{ approval: approval({ expiresAt: '2999-01-01' as never }) }, 'an approval whose expiresAt is a Date'],
])('changes nothing with the wrong options of case %#', async (wrong, sentence) => {
  const { redrive, parkRows, inbox } = bench()
  await parkRows(1, 'A')
  const tool = redrive()
  const plan = await tool.plan({ places: ['inbox'] })
  const options = { approval: approval(), ...wrong }
  await expect(tool.execute(plan, { ...options, watchMs: 0 })).rejects.toThrow(sentence)
  await expect(tool.purge(plan, options)).rejects.toThrow('expected')
  expect((await inbox.statusCounts()).parked).toBe(1)
})

it('suggests the likely option if a factory option is misspelt', () => {
  const { redrive, transport, inbox: store } = bench()
  expect(() => redrive({ credential: {} } as never)).toThrow('did you mean credentials?')
  expect(() => storePlace({ store, principle: 'a' } as never)).toThrow('did you mean principal?')
  expect(() => brokerPlace({ transport, source, inbx: store } as never)).toThrow('did you mean inbox?')
})
