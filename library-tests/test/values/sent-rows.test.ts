import { expect, test } from '@jest/globals'
import { defineWorkflow } from '@litebus/bus'
import { createTestBus } from '@litebus/bus/testing'
import { defineContract, defineHandler, defineJob, silentLogger as logger } from '@litebus/core'
import pg from 'pg'
import { DataTypes, Sequelize } from 'sequelize'
import { z } from 'zod'
import type { Schema } from '../../support/schemas/delivery.ts'

/** No test connects. */
const sequelize = new Sequelize({ dialect: 'postgres', dialectModule: pg, host: '127.0.0.1' })
const User = sequelize.define('user', { email: DataTypes.TEXT, hash: DataTypes.TEXT })
Object.assign(User.prototype, {
  toJSON(this: { id: number; email: string }) {
    return { id: this.id, email: this.email }
  },
})
const user = () => User.build({ id: 1, email: 'a', hash: 'hunter2' })
const fields = { id: z.int(), email: z.string(), note: z.string().optional() }

class Card {
  id = 1
  email = 'a'
  number = '4242'
  since = new Date(0)
  toJSON() {
    return { id: this.id, email: this.email, number: '****', since: this.since.toISOString() }
  }
}

test.each<[string, Schema, () => object, boolean, object]>([
  ['a row to a loose schema', z.looseObject(fields), user, false, {}],
  [
    'a row of an earlier step to a schema that ignores its masked field',
    z.object(fields),
    () => new Card(),
    true,
    {},
  ],
  ['a row of an earlier step to an optional field', z.object(fields), user, true, {}],
  [
    'a masked field to a loose schema',
    z.looseObject(fields),
    () => new Card(),
    false,
    { number: '****', since: new Date(0) },
  ],
])('a send of %s passes on only what toJSON shows', async (_, schema, load, isStored, others) => {
  const start = defineContract<null>({ name: 'start', version: 1 })
  const welcome = defineContract<unknown>({ name: 'welcome', version: 1, schema })
  const seen: unknown[] = []
  const handlers = [
    defineHandler({ contract: welcome, handle: (message) => void seen.push(message) }),
    defineWorkflow({
      contract: start,
      async handle(_message, { step }) {
        const row = isStored ? await step('load', load) : load()
        await step('announce', ({ send }) => send(welcome, row))
      },
    }),
  ]
  await using bus = await createTestBus({ logger, onError: () => undefined, handlers })
  await bus.deliver(start, null)
  expect(seen).toEqual([{ id: 1, email: 'a', ...others }])
})

test('the schema of a result may describe what toJSON makes of a row', async () => {
  const result = z.object({ number: z.string(), since: z.iso.datetime() })
  const contract = defineJob({ name: 'card', version: 1, result })
  const handlers = [defineHandler({ contract, handle: () => new Card() as never })]
  await using bus = await createTestBus({ logger, handlers })
  const { id } = await bus.deliver<unknown>(contract, null)
  expect(await bus.jobOf(contract, id).status()).toEqual({
    state: 'succeeded',
    result: result.parse(new Card().toJSON()),
  })
})
