import { expect, it } from '@jest/globals'
import { viewsOf } from '../src/subscriptions/subscription-view.ts'

it('keeps the identity of a handler that moves again before its first subscription has ended', () => {
  const rows = [
    { contract: 'job', group: 'first', lineage: 'first', ageMs: 9000 },
    { contract: 'job', group: 'second', lineage: 'first', movedFrom: 'first', ageMs: 5000 },
  ]
  const handler = { contract: 'job', group: 'third', movedFrom: 'second' }
  const removals = { isRemoved: () => false, isLater: () => false }
  const view = viewsOf([handler], { subscriptions: rows, lineages: rows }, removals).get('job')
  expect(view?.current).toMatchObject([{ group: 'third', lineage: 'first' }])
  expect(view?.obsolete).toEqual(rows)
})
