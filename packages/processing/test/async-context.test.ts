import { AsyncLocalStorage } from 'node:async_hooks'
import { expect, it } from '@jest/globals'
import { bench, succeed } from './arrange.ts'

it('starts each dispatch in a fresh async context, which its hooks share', async () => {
  const { add, processor } = bench()
  const ids = await add(undefined, undefined, 'key', 'key')
  const scope = new AsyncLocalStorage<string>()
  const found = new Map(ids.map((id): [string, unknown[]] => [id, []]))
  const record = ({ message }: { readonly message: { readonly id: string } }): void => {
    found.get(message.id)?.push(scope.getStore())
  }
  await using subject = processor(
    (envelope) => {
      record(envelope)
      return succeed()
    },
    {
      concurrency: 2,
      hooks: {
        beforeDispatch(envelope) {
          record(envelope)
          scope.enterWith(envelope.message.id)
        },
        afterDispatch: record,
      },
    },
  )
  await scope.run('request', () => subject.processPending())
  expect([...found.values()]).toEqual(ids.map((id) => [undefined, id, id]))
})
