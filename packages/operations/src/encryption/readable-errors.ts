/* Error texts are decrypted where they leave the storage, so that no list, plan or finding has to know of encryption. */
import type { DeadLetterReader, Hold } from '@litebus/core/adapter'
import { keyIdOf } from '@litebus/core/internal'
import type { Cipher } from '@litebus/processing/internal'
import type { OperationsStorage } from '../storage.ts'
import { searchingDecrypted } from './search-errors.ts'

/** Decrypts an error text, or else replaces it by the name of its key. */
export function readableError(cipher: Cipher, text: string): Promise<string> {
  return cipher
    .decryptText('error', text, 'brief')
    .catch(() => `[encrypted with key ${String(keyIdOf(text))}]`)
}

/** A view of a storage whose error texts are readable. */
export function withReadableErrors<TStorage extends OperationsStorage>(
  storage: TStorage,
  cipher: Cipher,
): TStorage {
  const decrypt = (text: string): Promise<string> => readableError(cipher, text)
  return replacingErrors(storage, {
    appliesTo: (text) => keyIdOf(text) !== undefined,
    replace: decrypt,
    readerOf: (reader) => searchingDecrypted(reader, decrypt),
  })
}

interface Replacement {
  readonly appliesTo: (text: string) => boolean
  readonly replace: (text: string) => Promise<string>
  readonly readerOf: (reader: DeadLetterReader) => DeadLetterReader
}

/** `true` if a value of this type can hold an error text. The text of a `Hold` is none, and never quotes a payload. */
type HoldsError<T> = T extends readonly (infer TItem)[]
  ? HoldsError<TItem>
  : T extends { readonly body: unknown } | Hold | Date | ((...values: never[]) => unknown)
    ? never
    : T extends object
      ? { [Name in keyof T]-?: Name extends 'text' ? true : HoldsError<T[Name]> }[keyof T]
      : never

/** The methods of a port whose results hold error texts. The compiler requires each, so that no new list shows them unchanged. */
type ErrorReaders<TPort> = {
  readonly [
    Name in keyof TPort as TPort[Name] extends (...values: never[]) => Promise<infer TResult>
      ? true extends HoldsError<TResult>
        ? Name
        : never
      : never
  ]: true
}

/** A view of a storage with other error texts. */
export function replacingErrors<TStorage extends OperationsStorage>(
  storage: TStorage,
  { appliesTo, replace, readerOf }: Replacement,
): TStorage {
  const reveal = async <T>(value: T): Promise<T> => {
    if (failuresIn(value, appliesTo).length === 0) return value
    // The memory storage returns its own records.
    const copy = structuredClone(value)
    await Promise.all(
      [...new Set(failuresIn(copy, appliesTo))].map(
        async (holder) => (holder.text = await replace(holder.text)),
      ),
    )
    return copy
  }
  const revealing = <T extends object>(target: T, methods: ErrorReaders<T>, more: object = {}): T => {
    const wrapped = (Object.keys(methods) as (keyof T)[]).map((name) => [
      name,
      async (...given: unknown[]) =>
        reveal(await (target[name] as (...given: unknown[]) => unknown)(...given)),
    ])
    return overriding(target, { ...(Object.fromEntries(wrapped) as object), ...more })
  }
  const storeOf = (store: OperationsStorage['outbox']): OperationsStorage['outbox'] =>
    revealing(store, { get: true, query: true }, { deadLetters: readerOf(store.deadLetters) })
  const { inbox, outbox, operations, timers }: OperationsStorage = storage
  const work = revealing(operations.work, { browse: true, heldKeys: true, front: true, pastFailures: true })
  return overriding(storage, {
    inbox: storeOf(inbox),
    outbox: storeOf(outbox),
    operations: revealing(operations, { find: true, blockedKeys: true }, { work }),
    timers: revealing(timers, { state: true }),
  } as Partial<TStorage>)
}

/** The failures within a value whose text is to be replaced. */
function failuresIn(value: unknown, appliesTo: Replacement['appliesTo']): { text: string }[] {
  if (typeof value !== 'object' || value === null || 'body' in value) return []
  const { text } = value as { readonly text?: unknown }
  if (typeof text === 'string' && appliesTo(text)) return [value as { text: string }]
  return Object.values(value).flatMap((inner) => failuresIn(inner, appliesTo))
}

/** A view of an object with some other members. Unlike a copy, this works for an instance of a class. */
export function overriding<T extends object>(target: T, members: Partial<T>): T {
  return new Proxy(members as T, {
    has: (own, name) => name in own || name in target,
    get(own, name) {
      const member: unknown = Reflect.get(Object.hasOwn(own, name) ? own : target, name)
      return typeof member === 'function' ? (member.bind(target) as unknown) : member
    },
  })
}
