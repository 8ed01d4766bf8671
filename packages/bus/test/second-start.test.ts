import { beforeEach, expect, it, jest } from '@jest/globals'
import { fixture } from './fixture.ts'

beforeEach(() => {
  jest.replaceProperty(process.env, 'NODE_ENV', 'development')
})

it('warns once if a process starts the same handlers twice', async () => {
  await using world = fixture()
  await world.start(['a'])
  await world.start(['a'])
  await world.clock.advance(120_000)
  expect(world.logged).toEqual([expect.stringContaining('started the service twice')])
})

it('is silent after a stop, for a sender, and for another database', async () => {
  await using other = fixture()
  await other.start(['a'])
  await using world = fixture()
  await world.stop(await world.start(['a']))
  await world.start(['a'])
  await world.start(['a'], { sendOnly: true })
  expect(world.logged).toEqual([])
})
