import { isLiteBusError } from '@litebus/core'
import { missingUpcaster, unwrapException } from '@litebus/core/internal'

/**
 * Whether a message was rejected only because this instance cannot read its version of a known contract: the version is
 * newer than any registered one, or too old for the upcasters. This happens during a rollout, when the publisher or
 * this instance was deployed first, so an instance that can read it is expected. False for an unknown contract name.
 * Never throws.
 */
export function isNewerVersion(error: unknown): boolean {
  try {
    const failure = unwrapException(error)
    if (isLiteBusError(failure, 'PAYLOAD_INVALID')) return failure.deliveryFault?.expected === missingUpcaster
    return isLiteBusError(failure, 'CONTRACT_NOT_REGISTERED') && failure.deliveryFault?.part === 'version'
  } catch {
    return false
  }
}

/**
 * Like `isNewerVersion`, but also true for an unknown name: for messages that a store keeps until an instance registers
 * their contract.
 */
export function isContractUnknownHere(error: unknown): boolean {
  return isNewerVersion(error) || isLiteBusError(error, 'CONTRACT_NOT_REGISTERED')
}
