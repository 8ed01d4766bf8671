import { optional, required, type OptionChecks, type OptionShape } from '../../util/options/option-rules.ts'
import { optionFaults, optionsOf, rangeFaults } from '../../util/options/read-options.ts'
import type { MessageContract } from './message-contract.ts'

type Contract = MessageContract<unknown>

const shape: OptionShape<Contract> = {
  name: optional.checked(required.kind('any?'), (checks, _option, name: unknown) => {
    checks.that(
      typeof name === 'string' && /^[\x21-\x7e]{1,200}$/.test(name),
      `expected a contract name of 1 to 200 printable ASCII characters without spaces, found ${describe(name)}`,
    )
  }),
  version: optional.checked(required.kind('any?'), (checks, _option, version: number, { name }: Contract) => {
    checks.that(
      Number.isSafeInteger(version) && version >= 1 && version <= 2 ** 31 - 1,
      `expected a positive integer as version of contract ${describe(name)}, found ${describe(version)}`,
    )
  }),
  stream: 'text?',
  movedFrom: 'text?',
  receiver: 'text?',
  clearOnBroker: 'boolean?',
  schema: optional.checked(
    optional.any(undefined),
    (checks, _option, schema: unknown, { name }: Contract) => {
      checks.that(
        isStandardSchema(schema),
        `expected the schema of contract ${describe(name)} to follow the Standard Schema specification ('~standard' with a function validate), found another value`,
      )
    },
  ),
  result: optional.checked(
    optional.any(undefined),
    (checks, _option, result: unknown, { name }: Contract) => {
      checks.that(
        // A contract can be an instance of a class, and that class may happen to have a method named `result`. Such a
        // method must not make the contract invalid, so any function is accepted here. It does not make the contract
        // a job.
        result === true || typeof result === 'function' || isStandardSchema(result),
        `expected the result of contract ${describe(name)} to be a Standard Schema, found another value`,
      )
    },
  ),
  upcast: optional.checked(optional.kind('object?', undefined), checkUpcasters),
  upcastResult: optional.checked(optional.kind('object?', undefined), checkUpcasters),
  serializer: { members: ['contentType', 'serialize', 'deserialize'], optional: true },
}

/** Copies a contract, including members inherited from its class. */
export function copyContract<T>(contract: MessageContract<T>): MessageContract<T> {
  return optionsOf(contract, shape)
}

/**
 * Lists the faults of a contract, however it was created. Without this check, a misspelt `schema` property
 * would disable validation, and an invalid schema would reject or accept every message.
 */
export function contractFaults(given: unknown): readonly string[] {
  const misnamed = optionFaults('contract.', given as Contract, { shape })
  return misnamed.length > 0 ? misnamed : rangeFaults('', given as Contract, shape)
}

function checkUpcasters(
  checks: OptionChecks,
  _option: string,
  upcast: object,
  { name, version }: Contract,
): void {
  for (const [from, upcaster] of Object.entries(upcast)) {
    const lifts = Number(from)
    if (Number.isSafeInteger(lifts) && lifts >= 1 && !(lifts >= version) && typeof upcaster === 'function')
      continue
    checks.faults.push(
      `expected upcasters of contract ${describe(name)} from versions 1 to ${String(version - 1)}, each a function, found one from ${from}`,
    )
  }
}

/** Whether a value is a Standard Schema. A schema can be a function too, as in ArkType. */
export function isStandardSchema(schema: unknown): boolean {
  if ((typeof schema !== 'object' && typeof schema !== 'function') || schema === null) return false
  const standard: unknown = (schema as Partial<Record<'~standard', unknown>>)['~standard']
  return typeof (standard as { readonly validate?: unknown } | undefined)?.validate === 'function'
}

function describe(value: unknown): string {
  return typeof value === 'string' ? JSON.stringify(value.slice(0, 80)) : String(value)
}
