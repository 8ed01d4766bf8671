import { expect, it } from '@jest/globals'
import { arrange, until } from '../../../support/operations/sql-caller.ts'

it('drops an equal repeat of an idempotency key, and keeps another payload as a dead letter', async () => {
  await using test = await arrange()
  for (const n of [1, 1, 2])
    await test.enqueue(`'placed', '{"n":${String(n)}}', idempotency_key => 'o', ordering_key => 'a'`)
  const bus = await test.start()
  await bus.drain()
  const { records } = await bus.storage.inbox.query({ states: ['parked'] })
  expect([test.numbers(), records]).toMatchObject([[1], [{ failures: [{ code: 'IDEMPOTENCY_CONFLICT' }] }]])
})

it('sends one of many concurrent requests with one idempotency key', async () => {
  await using test = await arrange()
  await test.caller.query(
    `select enqueue('placed', json_build_object('n', n), idempotency_key => 'o', options => '{"idempotencyMode":"keepFirst"}')
    from generate_series(1, 30) n`,
  )
  await test.start()
  await test.untilIdle()
  expect([test.seen.length, await test.rowsOf('inbox_dead')]).toEqual([1, []])
})

it('sends the first valid call of an idempotency key, although its repeats could run sooner', async () => {
  await using test = await arrange()
  await test.enqueue(`'placed', '{"n":"invalid"}', idempotency_key => 'o'`)
  await test.enqueue(`'placed', '{"n":0}', ordering_key => 'a'`)
  await test.enqueue(`'placed', '{"n":1}', ordering_key => 'a', idempotency_key => 'o'`)
  await test.enqueue(
    `'placed', '{"n":2}', idempotency_key => 'o', options => '{"priority":"high","idempotencyMode":"keepFirst"}'`,
  )
  await test.enqueue(
    `'placed', '{"n":3}', ordering_key => 'b', idempotency_key => 'o', options => '{"idempotencyMode":"keepFirst"}'`,
  )
  await test.enqueue(`'placed', '{"n":4}', ordering_key => 'b'`)
  const bus = await test.start()
  expect(await bus.drain()).toMatchObject({ unhandled: 0 })
  expect(test.numbers().sort()).toEqual([0, 1, 4])
})

it('does not lease the repeats of a blocked call one by one, and ends them when it has run', async () => {
  await using test = await arrange()
  await test.enqueue(`'placed', '{"n":"invalid"}', ordering_key => 'a'`)
  await test.enqueue(`'placed', '{"n":1}', ordering_key => 'a', idempotency_key => 'o'`)
  const bus = await test.start()
  await bus.drain()
  await test.caller.query(
    `select enqueue('placed', '{"n":1}', idempotency_key => 'o') from generate_series(1, 300)`,
  )
  await test.enqueue(`'placed', '{"n":3}'`)
  await until(() => {
    expect(test.numbers()).toEqual([3])
  })
  expect((await test.rowsOf('inbox_queue where was_released')).length).toBeLessThan(200)
  await bus.storage.inbox.purge({ states: ['parked'] })
  expect(await bus.drain()).toMatchObject({ unhandled: 0 })
  expect(test.numbers()).toEqual([3, 1])
})
