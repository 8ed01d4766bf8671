import asyncHooks from 'node:async_hooks'
import { randomUUID } from 'node:crypto'
import { jest } from '@jest/globals'
import { createNamespace, destroyNamespace } from 'cls-hooked'

/** Keeps the user of a request in `cls-hooked`, as an application with Sequelize 6 does. */
export function requestContext() {
  const name = randomUUID()
  // The library never disables its hook, which would slow down the later tests of this process.
  const createHook = jest.spyOn(asyncHooks, 'createHook')
  const namespace = createNamespace(name)
  const hook = createHook.mock.results[0]?.value as asyncHooks.AsyncHook
  createHook.mockRestore()
  return {
    user: () => namespace.get('user') as string | undefined,
    as: <T>(user: string, work: () => T): T =>
      namespace.runAndReturn(() => {
        namespace.set('user', user)
        return work()
      }),
    [Symbol.dispose]() {
      hook.disable()
      destroyNamespace(name)
    },
  }
}
