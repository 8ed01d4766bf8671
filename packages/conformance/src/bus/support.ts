import { ok } from 'node:assert/strict'
import type { MessageStore } from '@litebus/core'
import type { Lease } from '@litebus/core/adapter'
import type { ConformanceCase } from '../frame/suite.ts'
import { aMessage, leaseAll, only } from '../store/support.ts'
import type { BusStorageCapabilities, BusStorageFixture } from './bus-storage-fixture.ts'

/** One case of the bus storage suite. */
export type BusCase = ConformanceCase<BusStorageFixture, BusStorageCapabilities>

/** Longer than any case runs. */
export const hourMs = 3_600_000

/** Restricts a case to the storages that have all of these capabilities. */
export function allOf(...names: readonly (keyof BusStorageCapabilities)[]): NonNullable<BusCase['needs']> {
  return {
    capability: names.join(', '),
    met: (capabilities) => names.every((name) => capabilities[name] === true),
  }
}

/** Returns the object, after checking that it has an optional member. */
export function having<T extends object, K extends keyof T & string>(
  owner: T,
  name: K,
): T & Required<Pick<T, K>> {
  ok(owner[name] !== undefined, `expected the member ${name}, found none: add it, or remove its capability`)
  return owner as T & Required<Pick<T, K>>
}

/** Appends a message and leases it. */
export async function aLease(store: MessageStore): Promise<Lease> {
  await store.append([aMessage()])
  return only(await leaseAll(store)).lease
}

/** The state of each message; undefined for one that is not stored. */
export function statesOf(
  store: MessageStore,
  ...messages: readonly { readonly id: string }[]
): Promise<(string | undefined)[]> {
  return Promise.all(messages.map(async ({ id }) => (await store.get(id))?.state))
}
