/* What scenarios are written with. */
import type { Command, HandlerSpec, History, Operation, Send, ServiceSpec } from '../history.ts'
import type { RuleName } from '../model.ts'

export interface Scenario {
  readonly name: string
  /** The rules that must have a case to judge. */
  readonly judges: readonly RuleName[]
  readonly history: History
  /** The name of the first of several scenarios that differ little. A database runs one of them. */
  readonly family?: string
}

export function scenario(
  name: string,
  judges: readonly RuleName[],
  service: Partial<ServiceSpec>,
  commands: readonly Command[],
  system?: Pick<History, 'broker' | 'keys'>,
): Scenario {
  return {
    name,
    judges,
    history: { broker: 'none', services: [{ instances: 1, handlers: [], ...service }], commands, ...system },
  }
}

export const variantsOfFirst = (all: readonly Scenario[]): Scenario[] =>
  all.map((one) => ({ ...one, family: all[0]?.name ?? one.name }))

export const on = 0
export const job = { send: 'job' } as const
export const keyed = { ...job, key: 'k1' } as const
export const hold = { hold: 'long' } as const
export const drain = { on, drain: true } as const
export const redrive = { on, redrive: true } as const
export const wait = (waitMs: number): Command => ({ on, waitMs })
export const request = (...operations: Operation[]) => ({ on, request: operations })
export const transaction = (...operations: Operation[]) => ({ transaction: operations })
export const jobThat = (...followUps: Operation[]): Send => ({ ...job, followUps })
export const times = <T>(length: number, item: T): T[] => Array.from({ length }, () => item)
/** Jobs run in the group `mail`, and all other messages in `default`. */
export const mail = (kind: HandlerSpec['kind']) => ({
  handlers: [{ contract: 'job', group: 'mail', kind }] as const,
})
export const trigger = { schedule: 'unique', afterMs: 0 }
