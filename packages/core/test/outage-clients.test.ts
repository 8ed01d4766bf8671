import { readFileSync } from 'node:fs'
import { expect, it } from '@jest/globals'
import { clients } from '../src/policies/outages/clients.ts'

it('the delivery rules list each client whose outages are recognized', () => {
  const page = readFileSync(new URL('../../../docs/reference/rules/delivery.md', import.meta.url), 'utf8')
  const table = page.split('\n\n').find((block) => block.startsWith('| Client ')) ?? ''
  const rows = table.split('\n').slice(2)
  expect(rows.map((row) => row.split('|')[1]?.trim())).toEqual(Object.keys(clients))
})
