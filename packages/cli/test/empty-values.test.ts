import { expect, it } from '@jest/globals'
import { litebus } from './run-litebus.ts'

it.each([
  ['cancel --message', '--message'],
  ['messages --contract', '--contract'],
  ['messages --error', '--error'],
  ['messages --key', '--key'],
  ['replay --from 1h --to', '--to'],
  ['rerun --send', '--send'],
  ['show', '<message-id>'],
  ['trace', '<text>'],
])('refuses an empty value after %s', async (line, name) => {
  expect(await litebus([...line.split(' '), ''])).toMatchObject({
    code: 2,
    err: expect.stringContaining(`expected a value for ${name}`),
  })
})
