/* Error texts are decrypted where they leave the storage, so that no list, plan or finding has to know of encryption. */
import { keyIdOf, type Cipher } from '@litebus/core/internal'
import type { OperationsStorage } from '../options.ts'
import { searchingDecrypted } from './search-errors.ts'

/** A view of a storage whose error texts are decrypted, or else replaced by the name of their key. */
export function withReadableErrors(storage: OperationsStorage, cipher: Cipher): OperationsStorage {
  const decrypt = (text: string): Promise<string> =>
    cipher.decryptText('error', text, 'brief').catch(() => `[encrypted with key ${String(keyIdOf(text))}]`)
  const reveal = async <T>(value: T): Promise<T> => {
    if (encryptedIn(value).length === 0) return value
    // The memory storage returns its own records.
    const copy = structuredClone(value)
    await Promise.all(
      [...new Set(encryptedIn(copy))].map(async (holder) => (holder.text = await decrypt(holder.text))),
    )
    return copy
  }
  const revealing = <T extends object>(target: T, methods: readonly (keyof T)[], more: object = {}): T => {
    const wrapped = methods.map((name) => [
      name,
      async (...given: unknown[]) =>
        reveal(await (target[name] as (...given: unknown[]) => unknown)(...given)),
    ])
    return overriding(target, { ...(Object.fromEntries(wrapped) as object), ...more })
  }
  const storeOf = (store: OperationsStorage['inbox']): OperationsStorage['inbox'] =>
    revealing(store, ['get', 'query'], {
      deadLetters: store.deadLetters && searchingDecrypted(store.deadLetters, decrypt),
    })
  const { inbox, outbox, operations, timers } = storage
  const work = operations?.work && revealing(operations.work, ['browse', 'heldKeys', 'front', 'pastFailures'])
  return overriding(storage, {
    inbox: storeOf(inbox),
    outbox: storeOf(outbox),
    operations: operations && revealing(operations, ['find', 'waitsFor', 'blockedKeys'], { work }),
    timers: timers && revealing(timers, ['state']),
  })
}

/** The failures within a value whose text is encrypted. */
function encryptedIn(value: unknown): { text: string }[] {
  if (typeof value !== 'object' || value === null || 'body' in value) return []
  const { text } = value as { readonly text?: unknown }
  if (typeof text === 'string' && keyIdOf(text) !== undefined) return [value as { text: string }]
  return Object.values(value).flatMap(encryptedIn)
}

/** Unlike a copy, this works for an instance of a class. */
function overriding<T extends object>(target: T, members: object): T {
  return new Proxy(members as T, {
    has: (_, name) => name in target,
    get(own, name) {
      const member: unknown = Reflect.get(Object.hasOwn(own, name) ? own : target, name)
      return typeof member === 'function' ? (member.bind(target) as unknown) : member
    },
  })
}
