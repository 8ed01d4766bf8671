import { expect, test } from '@jest/globals'
import { linksOf } from '../src/link-templates.ts'

const message = {
  id: '1',
  contract: 'a&b=#{id}',
  group: 'default',
  createdAt: new Date(0),
  fromMs: 5,
  toMs: 6,
}

test('a template gets encoded values, keeps its JSON, and is left out if a value is missing', () => {
  const links = linksOf([
    'Logs=https://logs.test/?q={contract}&range={"from":"{fromMs}"}',
    'Tenant=https://crm.test/{tenantId}',
  ])
  expect(links(message)).toEqual([
    { label: 'Logs', url: 'https://logs.test/?q=a%26b%3D%23%7Bid%7D&range={"from":"5"}' },
  ])
})

test.each([
  ['https://logs.test/?q={id}', 'LABEL=URL'],
  ['Logs=javascript:alert(1)', 'http or https'],
  ['Logs=https://{tenantId}/', 'a fixed host'],
  ['Logs=https://logs.test/?q={messageId}', 'found {messageId}: use id,'],
])('the template %s is refused', (template, expected) => {
  expect(() => linksOf([template])).toThrow(expected)
})
