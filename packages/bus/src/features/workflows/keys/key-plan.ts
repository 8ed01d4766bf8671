/* Gives each workflow with `cancelOn` or `signalOn` a handler group for those events. */
import { createHash } from 'node:crypto'
import { defineHandler, OptionsError, type HandlerContext, type HandlerResult } from '@litebus/core'
import { defaultGroup, executionOf } from '@litebus/core/internal'
import type { ResolvedBusOptions } from '../../../plan/bus-options.ts'
import { distinct } from '../../../plan/plan.ts'
import type { KeyRule } from '../definition/by-key.ts'

/** The workflows with `keys` for the versions of one contract in one group. */
export interface KeyPlan {
  readonly contractName: string
  /** The stored name of their group, and that of the group from which its handlers have moved. */
  readonly group: string
  readonly movedFrom: string | undefined
  /** The group of their events. It is separate, so that a job which holds an ordering key cannot block the events of that key. */
  readonly eventGroup: string
  readonly rules: readonly KeyRule[]
}

const longestGroup = 40

/** The workflows of a bus that have `keys`. */
export function keyPlansOf<TTransaction>({ handlers, groups }: ResolvedBusOptions<TTransaction>): KeyPlan[] {
  const stored = (label: string): string => groups[label]?.storedAs ?? label
  // `readGroups` reports a value that is no handler.
  const keyed = handlers.filter((handler) => (Object(handler) as typeof handler).keyRules !== undefined)
  const plans = new Map<string, KeyPlan>()
  for (const { contract, group: label = defaultGroup, keyRules } of keyed) {
    const [group, origin] = [stored(label), groups[label]?.movedFrom]
    const id = JSON.stringify([group, contract.name])
    plans.set(id, {
      ...{ contractName: contract.name, group, eventGroup: eventGroupOf(group, contract.name) },
      movedFrom: origin === undefined ? undefined : stored(origin),
      rules: [...(plans.get(id)?.rules ?? []), ...(keyRules as readonly KeyRule[])],
    })
  }
  return [...plans.values()]
}

/** `reminder-events` for the contract `reminder` in the default group, and `mail-reminder-events` in the group `mail`. */
function eventGroupOf(group: string, contractName: string): string {
  const whole = `${group === defaultGroup ? '' : group} ${contractName}`
  const words = whole.toLowerCase().match(/[a-z\d]+/gu) ?? []
  const name = [...words, 'events'].join('-')
  if (/^[a-z]/u.test(name) && words.length > 0 && name.length <= longestGroup) return name
  const digest = createHash('sha256').update(whole).digest('hex').slice(0, 8)
  const start = name.replace(/^[^a-z]+/u, '').slice(0, longestGroup - '-12345678-events'.length)
  return `${start.replace(/-$/u, '')}-${digest}-events`
}

/**
 * Adds those groups and their handlers. A dead letter there must not hold back the later events of its ordering key.
 *
 * @throws OptionsError if the name of such a group is taken.
 */
export function withKeyedEvents<TTransaction>(
  options: ResolvedBusOptions<TTransaction>,
): ResolvedBusOptions<TTransaction> {
  const handlers = [...options.handlers]
  const groups = { ...options.groups }
  for (const { contractName, eventGroup, movedFrom, rules } of keyPlansOf(options)) {
    const contracts = distinct(rules.filter(({ role }) => role !== 'job').map(({ contract }) => contract))
    if (contracts.length === 0) continue
    if (handlers.some(({ group }) => group === eventGroup) || groups[eventGroup]?.storedAs !== undefined)
      throw new OptionsError('bus', [
        `expected group ${eventGroup} to have only the events of the workflow of ${contractName}, found other handlers or storedAs; give them, or that workflow, another group`,
      ])
    handlers.push(
      ...contracts.map((contract) =>
        defineHandler<unknown, TTransaction>({ contract, group: eventGroup, handle: deliver }),
      ),
    )
    groups[eventGroup] = {
      onKeyDeadLetter: 'skip',
      // A filter of the worker names the contracts of the application's own handlers.
      ...(options.worker?.contracts && { contracts: contracts.map(({ name }) => name) }),
      ...(movedFrom !== undefined && { movedFrom: eventGroupOf(movedFrom, contractName) }),
      ...groups[eventGroup],
    }
  }
  return handlers.length === options.handlers.length ? options : { ...options, handlers, groups }
}

/** The runtime that runs a handler has the keys of its store, and attaches them to the context. */
function deliver(_: unknown, context: HandlerContext): Promise<HandlerResult> | undefined {
  return executionOf(context).deliverByKey?.(context)
}
