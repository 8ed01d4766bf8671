import { createBus } from '@litebus/bus'
import { defineContract, defineHandler, isLiteBusError, OptionsError, silentLogger } from '@litebus/core'
import { busOptionsOf } from './bus-options.ts'
import type { HandlerMethod } from './discovery.ts'
import { conflictFaults, methodFaults } from './set-up-faults.ts'
import type { LiteBusModuleOptions } from './types.ts'

/**
 * Checks the rules of the module.
 *
 * @throws OptionsError naming the method of every fault.
 */
export function checkMethods(module: LiteBusModuleOptions, methods: readonly HandlerMethod[]): void {
  refuse(methods, (method) => methodFaults(method, module))
  refuse(methods, (method, index) => conflictFaults(method, methods.slice(0, index)))
}

/**
 * Finds the methods for which the bus has refused its options. The bus knows nothing of classes, so each method is
 * tried in a bus of its own, which is never started.
 *
 * @throws OptionsError naming the methods, if there are any.
 */
export function blameMethods(
  error: unknown,
  module: LiteBusModuleOptions,
  methods: readonly HandlerMethod[],
): void {
  const faultsWith = (some: readonly HandlerMethod[]): readonly string[] => {
    const contract = defineContract({ name: 'litebus.placeholder', version: 1 })
    const handlers = [defineHandler({ contract, handle: () => undefined })]
    try {
      createBus(busOptionsOf({ ...module, handlers, groups: {}, schedules: [], logger: silentLogger }, some))
      return []
    } catch (refusal) {
      return faultsOf(refusal)
    }
  }
  const ofModule = faultsWith([])
  const ofMethods = faultsOf(error).filter((fault) => !ofModule.includes(fault))
  if (ofMethods.length > 0)
    refuse(methods, (method) => faultsWith([method]).filter((fault) => !ofModule.includes(fault)))
}

function faultsOf(error: unknown): readonly string[] {
  if (error instanceof OptionsError) return error.faults
  return isLiteBusError(error) ? [error.message] : []
}

function refuse(
  methods: readonly HandlerMethod[],
  check: (method: HandlerMethod, index: number) => readonly string[],
): void {
  const faults = methods.flatMap((method, index) =>
    check(method, index).map((fault) => `${method.label}: ${fault}`),
  )
  if (faults.length > 0) throw new OptionsError('LiteBusModule', faults)
}
