import { defineContract } from '@litebus/core'
import type { ContractName } from './history.ts'

export const isEvent = (name: string): boolean => name === 'placed' || name === 'paid'

export function contractOf(name: ContractName, receiver: string) {
  const route = name === 'command' ? { name: `command-${receiver}`, receiver } : { name }
  return defineContract<string>({ ...route, version: 1, ...(isEvent(name) && { stream: 'orders' }) })
}
